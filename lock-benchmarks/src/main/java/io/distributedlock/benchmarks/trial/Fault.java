package io.distributedlock.benchmarks.trial;

import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.testserver.Signal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** What goes wrong in a trial. */
enum Fault {
    NOTHING("long-work", "Nothing fails, but the holders work for longer than a lease."),

    PAUSED_HOLDER(
            "paused-holder", "The JVM of the holders is paused for longer than a lease (SIGSTOP), then goes on.") {
        @Override
        void strike(Site site) {
            site.first().send(Signal.STOP);
        }

        @Override
        void repair(Site site) {
            site.first().send(Signal.CONT);
        }
    },

    CUT_CONNECTION("cut-connection", "All connections of the holders break. New ones work after 3 s.") {
        @Override
        void strike(Site site) {
            site.firstLink().breakDown();
            Pause.millis(3_000);
            site.firstLink().restore();
        }
    },

    CUT_OFF("cut-off", "The holders cannot reach the store for longer than a lease, and go on with their work.") {
        @Override
        void strike(Site site) {
            site.firstLink().breakDown();
        }

        @Override
        void repair(Site site) {
            site.firstLink().restore();
        }
    },

    RESTARTED_STORE(
            "restarted-store", "The store crashes (SIGKILL) and starts again after 1 s, with the data it has kept.") {
        @Override
        void strike(Site site) throws Exception {
            site.store().kill();
            Pause.millis(1_000);
            site.store().start();
        }
    },

    LOST_REPLY(
            "lost-reply",
            "The store grants the locks, but its reply is lost, and the connection breaks after 1 s. The callers"
                    + " release what they got. Taken: until others get the locks after that.") {
        @Override
        void prepare(Site site) {
            site.firstLink().loseReplies();
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(site.firstLink()::cut);
        }

        @Override
        void settle(Site site) throws Exception {
            site.first().ask("leave 20");
        }

        /** Their pools test a connection before they use it, and it is the reply to that test which is lost. */
        @Override
        boolean concerns(Store store) {
            return store != Store.POSTGRESQL;
        }
    },

    FAILOVER(
            "failover",
            "The leader crashes, and another server takes over. In Redis it has not heard of the latest locks yet.") {
        @Override
        void prepare(Site site) {
            site.store().delayReplicas();
        }

        @Override
        void strike(Site site) throws Exception {
            site.store().failOver(site.links());
        }

        @Override
        boolean concerns(Store store) {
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

    /** Whether it can happen to the locks of this store here. */
    boolean concerns(Store store) {
        return true;
    }

    /** Before the holders ask for their locks. */
    void prepare(Site site) {}

    /** When they have them, or have given up. */
    void settle(Site site) throws Exception {}

    /** While others ask for the same locks. */
    void strike(Site site) throws Exception {}

    /** When a lease is over, and before the holders write. */
    void repair(Site site) {}
}
