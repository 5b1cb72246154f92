package io.distributedlock.sample.lab.instance;

import java.util.List;

/**
 * The address of an instance's lock store.
 *
 * @param backend the value of {@code lock.backend}
 * @param address the value of that backend's address property; for a database, the JDBC URL
 * @param user the database user; empty for none
 * @param password the database password; empty for none
 */
public record StoreAddress(String backend, String address, String user, String password) {

    /** Creates an address without separate credentials. */
    public StoreAddress(String backend, String address) {
        this(backend, address, "", "");
    }

    static StoreAddress of(List<String> fields) {
        return new StoreAddress(fields.get(0), fields.get(1), fields.get(2), fields.get(3));
    }

    /** {@return all values, in the order in which they are sent to an instance} */
    public List<String> fields() {
        return List.of(backend, address, user, password);
    }

    /** Omits the address, which may contain a password. */
    @Override
    public String toString() {
        return backend;
    }
}
