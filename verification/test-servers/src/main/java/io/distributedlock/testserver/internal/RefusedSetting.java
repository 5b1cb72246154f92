package io.distributedlock.testserver.internal;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;

/** Makes PostgreSQL refuse {@code enable_seqscan}, as a database that only imitates it may. */
public final class RefusedSetting {

    private RefusedSetting() {}

    /** Returns a data source whose statements misspell the setting. */
    public static DataSource in(DataSource database) {
        return rewriting(DataSource.class, database, sql -> sql.replace("enable_seqscan", "unknown_setting"));
    }

    /** Returns a data source that refuses the setting with the state 0A000, on which HikariCP closes a connection. */
    public static DataSource asUnsupportedIn(DataSource database) {
        String unsupported = "do $$ begin raise feature_not_supported; end $$";
        return rewriting(DataSource.class, database, sql -> sql.contains("enable_seqscan") ? unsupported : sql);
    }

    private static <T> T rewriting(Class<T> type, Object target, UnaryOperator<String> rewrite) {
        return type.cast(Proxy.newProxyInstance(
                RefusedSetting.class.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                    if (arguments != null && arguments[0] instanceof String sql) {
                        arguments[0] = rewrite.apply(sql);
                    }
                    try {
                        Object result = method.invoke(target, arguments);
                        return method.getName().matches("getConnection|createStatement")
                                ? rewriting(method.getReturnType(), result, rewrite)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
