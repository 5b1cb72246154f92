package io.distributedlock.recipes;

import java.util.concurrent.atomic.AtomicInteger;

/** Counts how often invoices were sent. */
class Invoices {

    private final AtomicInteger sent = new AtomicInteger();

    void send() {
        sent.incrementAndGet();
    }

    int sent() {
        return sent.get();
    }
}
