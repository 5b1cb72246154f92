package io.distributedlock.internal.properties;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;

/**
 * Connection settings that users expect under {@code lock.*}. The key with the most similar name would mislead them.
 */
final class GuessedKeys {

    /** @param keys a pattern for the name without dashes, which also covers the keys below it */
    private record Guess(String keys, String fix) {}

    private static final String LOGIN = "user(name)?|password|auth\\w*";
    private static final String ADDRESS = "hosts?|port|ur[il]s?|address(es)?|servers?|nodes";

    private static final List<Guess> GUESSES = List.of(
            new Guess(
                    "redis\\.(" + LOGIN + "|host|port|database|db|ssl|tls)",
                    "Put it into lock.redis.url, as in 'redis://user:password@host:6379/0', or 'rediss://…' for TLS."
                            + " Without that key, locks use the application's spring.data.redis.* settings"),
            new Guess(
                    "redis\\.(sentinel|cluster)",
                    "Set spring.data.redis.sentinel.* or spring.data.redis.cluster.*,"
                            + " or put the servers into lock.redis.url: see 'Connection' on the manual's page 'Redis'"),
            new Guess(
                    "redis\\.quorum\\.(" + LOGIN + "|ssl|tls)",
                    "Put it into each of lock.redis.quorum.urls, as in 'redis://user:password@host:6379',"
                            + " or 'rediss://…' for TLS"),
            new Guess(
                    "jdbc\\.(" + LOGIN + "|" + ADDRESS + "|driver\\w*|datasource)",
                    "Locks use the application's DataSource: set spring.datasource.*, or mark another DataSource bean"
                            + " with @LockClient"),
            new Guess(
                    "mongodb\\.(" + LOGIN + "|" + ADDRESS + "|ssl|tls)",
                    "Locks use the application's MongoClient: set spring.mongodb.* (on Spring Boot 3.5,"
                            + " spring.data.mongodb.*), or mark another MongoClient bean with @LockClient"),
            new Guess(
                    "zookeeper\\.(" + LOGIN + "|digest|sasl|acl|ssl|tls)",
                    "Configure it on a CuratorFramework bean,"
                            + " which locks use unless lock.zookeeper.connect-string is set:"
                            + " see 'TLS and authentication' on the manual's page 'ZooKeeper'"),
            new Guess(
                    "zookeeper\\.(" + ADDRESS + ")",
                    "Put it into lock.zookeeper.connect-string, as in 'zk1:2181,zk2:2181'"),
            new Guess(
                    "etcd\\.(" + ADDRESS + ")",
                    "Put it into lock.etcd.endpoints, as in 'http://etcd1:2379,http://etcd2:2379'"));

    private GuessedKeys() {}

    /** Returns where the value of an unknown key belongs. */
    static Optional<String> fixFor(ConfigurationPropertyName name) {
        String key = IntStream.range(1, name.getNumberOfElements())
                .mapToObj(index -> name.getElement(index, Form.UNIFORM))
                .collect(Collectors.joining("."));
        return GUESSES.stream()
                .filter(guess -> key.matches(guess.keys() + "(\\..*)?"))
                .map(Guess::fix)
                .findFirst();
    }
}
