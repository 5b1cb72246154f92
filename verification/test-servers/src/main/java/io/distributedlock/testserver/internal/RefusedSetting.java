package io.distributedlock.testserver.internal;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import javax.sql.DataSource;

/** Makes PostgreSQL refuse {@code enable_seqscan}, as a database that only imitates it may. */
public final class RefusedSetting {

    private RefusedSetting() {}

    /** Returns a data source whose statements misspell the setting. */
    public static DataSource in(DataSource database) {
        return misspelling(DataSource.class, database);
    }

    private static <T> T misspelling(Class<T> type, Object target) {
        return type.cast(Proxy.newProxyInstance(
                RefusedSetting.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (arguments != null && arguments[0] instanceof String sql) {
                        arguments[0] = sql.replace("enable_seqscan", "unknown_setting");
                    }
                    try {
                        Object result = method.invoke(target, arguments);
                        return method.getName().matches("getConnection|createStatement")
                                ? misspelling(method.getReturnType(), result)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
