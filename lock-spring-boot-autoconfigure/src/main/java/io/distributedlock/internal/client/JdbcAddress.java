package io.distributedlock.internal.client;

import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The part of a JDBC URL that selects the server and the database, without credentials and driver options. */
final class JdbcAddress {

    private static final Pattern OPTION = Pattern.compile("[?&;]([^=?&;]+)=([^&;]*)");

    /** Options that take the place of a host, port or database in the URL. */
    private static final Pattern SELECTS_SERVER = Pattern.compile(
            "(?i)(pg)?(host|port|dbname)|database(Name)?|serverName|instanceName|portNumber|service|cloudSqlInstance|alloydbInstanceName|localSocket"
                    + "|unixSocketPath|socketFactoryArg|pipe");

    /** MySQL accepts credentials before a host, and among its keys. Oracle has them after the driver type. */
    private static final Pattern CREDENTIALS =
            Pattern.compile("(?i)(?<=//|[,\\[])[^/@,]*@|(?<=:thin:|:oci:)[^@]+@|\\b(user|password\\d?)=[^,)]*");

    private JdbcAddress() {}

    static String of(String url, Properties driverProperties) {
        Map<String, String> options = new TreeMap<>();
        driverProperties.forEach(
                (key, value) -> options.put(key.toString().toLowerCase(Locale.ROOT), value.toString()));
        for (Matcher option = OPTION.matcher(url); option.find(); ) {
            options.put(option.group(1).toLowerCase(Locale.ROOT), option.group(2));
        }
        options.keySet().removeIf(key -> !SELECTS_SERVER.matcher(key).matches());
        String server = CREDENTIALS.matcher(url.split("[?;]", 2)[0]).replaceAll("");
        return options.isEmpty() ? server : server + " " + options;
    }
}
