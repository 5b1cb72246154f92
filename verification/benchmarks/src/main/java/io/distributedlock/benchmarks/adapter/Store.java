package io.distributedlock.benchmarks.adapter;

/** The stores that locks are measured on. */
public enum Store {
    REDIS,
    ZOOKEEPER,
    ETCD,
    POSTGRESQL,
    MARIADB,
    MYSQL,
    MONGODB
}
