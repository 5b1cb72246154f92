package io.distributedlock.jpa.shop;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

/** Runs all cases in one shop. */
@Tag("integrations")
@TestInstance(Lifecycle.PER_CLASS)
abstract class AllCases {

    private Shop running;

    abstract Shop start();

    @BeforeAll
    void open() {
        running = start();
    }

    @AfterAll
    void close() {
        running.close();
    }

    @Nested
    class Correct extends CorrectApplications {
        Correct() {
            super(running);
        }
    }

    @Nested
    class FreshReads extends FreshReadCases {
        FreshReads() {
            super(running);
        }
    }

    @Nested
    class Fetches extends FetchCases {
        Fetches() {
            super(running);
        }
    }

    @Nested
    class OwnValues extends OwnValueCases {
        OwnValues() {
            super(running);
        }
    }

    @Nested
    class StaleWrites extends StaleWriteCases {
        StaleWrites() {
            super(running);
        }
    }

    @Nested
    class LossInFlush extends LossInFlushCases {
        LossInFlush() {
            super(running);
        }
    }
}
