package io.distributedlock.internal.client;

import java.util.Properties;
import java.util.regex.Pattern;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;

/** The driver options of the locks' connections, where the application has not set them. */
final class DriverDefaults {

    /** A URL with a failover mode, such as {@code jdbc:mariadb:loadbalance://a,b,c}. */
    private static final Pattern MARIADB_FAILOVER = Pattern.compile("jdbc:mariadb:[\\w-]+:");

    private DriverDefaults() {}

    /** Gives a data source the application's options, and the defaults. The driver prefers those in the URL. */
    static void apply(SimpleDriverDataSource direct, Properties applications) {
        Properties options = new Properties();
        if (MARIADB_FAILOVER.matcher(String.valueOf(direct.getUrl())).lookingAt()) {
            // After a timeout, all connections of the JVM avoid that host for this long. When a Galera node fails, the
            // others hold their commits for a few seconds, so the default of a minute would exclude all healthy nodes.
            // It must outlast the delay before a renewal is retried, or the retry would log in to the failed node.
            options.setProperty("deniedListTimeout", "2000");
            // A host that is really down is therefore tried again soon, and must not cost the default of 30 s.
            // This also limits the login, so it is about as long as the timeout for a reply.
            options.setProperty("connectTimeout", "3000");
        }
        options.putAll(applications);
        direct.setConnectionProperties(options);
    }
}
