package io.distributedlock.benchmarks.trial;

import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.testserver.Signal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The fault that a trial injects. */
enum Fault {
    NOTHING("long-work", "Nothing fails, but the holders work for longer than a lease."),

    PAUSED_HOLDER(
            "paused-holder", "The JVM of the holders is paused for longer than a lease (SIGSTOP), then resumes.") {
        @Override
        void inject(Site site) {
            site.first().send(Signal.STOP);
        }

        @Override
        void repair(Site site) {
            site.first().send(Signal.CONT);
        }
    },

    CUT_CONNECTION("cut-connection", "All connections of the holders break. New ones work after 3 s.") {
        @Override
        void inject(Site site) {
            site.firstLink().goDown();
            Pause.millis(3_000);
            site.firstLink().restore();
        }
    },

    CUT_OFF("cut-off", "The holders cannot reach the store for longer than a lease, and keep working.") {
        @Override
        void inject(Site site) {
            site.firstLink().goDown();
        }

        @Override
        void repair(Site site) {
            site.firstLink().restore();
        }
    },

    RESTARTED_STORE("restarted-store", "The store crashes (SIGKILL) and restarts after 1 s with its persisted data.") {
        @Override
        void inject(Site site) throws Exception {
            site.store().kill();
            Pause.millis(1_000);
            site.store().start();
        }
    },

    LOST_REPLY(
            "lost-reply",
            "The store grants the locks, but its reply is lost, and the connection breaks after 1 s."
                    + " The callers release any locks they got."
                    + " 'taken s' is the time from then until others acquire them.") {
        @Override
        void prepare(Site site) {
            site.firstLink().loseReplies();
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(site.firstLink()::cut);
        }

        @Override
        void settle(Site site) throws Exception {
            site.first().request("leave 20");
        }

        // Not PostgreSQL: its clients' pools validate a connection before use, so that reply would be lost instead.
        @Override
        boolean appliesTo(Store store) {
            return store != Store.POSTGRESQL;
        }
    },

    FAILOVER(
            "failover",
            "The leader crashes, and another server takes over. In Redis, the replica lacks the latest locks.") {
        @Override
        void prepare(Site site) {
            site.store().delayReplicas();
        }

        @Override
        void inject(Site site) throws Exception {
            site.store().failOver(site.links());
        }

        @Override
        boolean appliesTo(Store store) {
            return store != Store.POSTGRESQL;
        }
    };

    private final String title;
    private final String description;

    Fault(String title, String description) {
        this.title = title;
        this.description = description;
    }

    String title() {
        return title;
    }

    String description() {
        return description;
    }

    /** Returns whether the trial can inject this fault for the store. */
    boolean appliesTo(Store store) {
        return true;
    }

    /** Called before the holders acquire their locks. */
    void prepare(Site site) {}

    /** Called once the holders have acquired their locks or given up. */
    void settle(Site site) throws Exception {}

    /** Called while the competing callers try to acquire the same locks. */
    void inject(Site site) throws Exception {}

    /** Called after the lease time has elapsed, before the holders write. */
    void repair(Site site) {}
}
