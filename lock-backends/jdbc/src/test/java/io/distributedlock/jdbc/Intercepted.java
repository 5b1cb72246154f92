package io.distributedlock.jdbc;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;

/** Proxies for connections whose methods a test can block or skip. */
final class Intercepted {

    private Intercepted() {}

    /** Called before each method with its name. */
    interface Interceptor {
        boolean isToRun(String method) throws Exception;
    }

    static <T> T of(Class<T> type, T target, Interceptor interceptor) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                    if (!interceptor.isToRun(method.getName())) {
                        return null;
                    }
                    try {
                        Object result = method.invoke(target, arguments);
                        return method.getName().equals("getConnection")
                                ? of(Connection.class, (Connection) result, interceptor)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
