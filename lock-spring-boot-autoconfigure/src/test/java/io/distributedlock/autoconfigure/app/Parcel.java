package io.distributedlock.autoconfigure.app;

/** Mapped by orm.xml, so no annotation identifies it as a JPA entity. */
public class Parcel {

    private long id;

    public long getId() {
        return id;
    }
}
