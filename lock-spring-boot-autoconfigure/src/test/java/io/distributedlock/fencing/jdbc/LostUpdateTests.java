package io.distributedlock.fencing.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.testserver.MariaDbServerExtension;
import io.distributedlock.testserver.PostgresServerExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.transaction.TransactionDefinition;

/** Makes holders overlap on purpose, to show which statement orders lose updates. */
@Tag("faults")
@Timeout(600) // thousands of transactions
class LostUpdateTests {

    @RegisterExtension
    static final PostgresServerExtension postgres = PostgresServerExtension.any();

    @RegisterExtension
    static final MariaDbServerExtension mariaDb = MariaDbServerExtension.any();

    enum Kind {
        H2 {
            @Override
            FenceDatabase open() {
                return FenceDatabase.h2(20_000);
            }
        },
        POSTGRES {
            @Override
            FenceDatabase open() {
                return FenceDatabase.postgres(postgres);
            }
        },
        MARIADB {
            @Override
            FenceDatabase open() {
                return FenceDatabase.mariaDb(mariaDb, "");
            }
        },
        /** The database's default isolation level. */
        MARIADB_IN_REPEATABLE_READ {
            @Override
            FenceDatabase open() {
                return FenceDatabase.mariaDb(mariaDb, "").isolation(TransactionDefinition.ISOLATION_REPEATABLE_READ);
            }
        },
        MARIADB_BY_DRIVER_OF_MYSQL {
            @Override
            FenceDatabase open() {
                return FenceDatabase.mariaDbByMySqlDriver(mariaDb, "")
                        .isolation(TransactionDefinition.ISOLATION_REPEATABLE_READ);
            }
        };

        abstract FenceDatabase open();
    }

    @ParameterizedTest
    @EnumSource
    void enteringBeforeTheFirstReadLosesNoUpdate(Kind kind) {
        OverlappingHolders.Outcome outcome = run(kind, UpdateStrategy.ENTER_READ_WRITE, 3_000);

        assertThat(outcome.lost()).as("lost updates").isZero();
        assertThat(outcome.wronglyRefused())
                .as("rejected without a later holder")
                .isZero();
        assertThat(outcome.refused()).as("late holders").isPositive();
    }

    /** Excludes REPEATABLE READ, where the fence rejects transactions that have already read. */
    @ParameterizedTest
    @EnumSource(names = {"H2", "POSTGRES", "MARIADB"})
    void raisingTheMarkWithTheWriteLosesUpdates(Kind kind) {
        assertThat(run(kind, UpdateStrategy.READ_ENTER_WRITE, 1_000).lost()).isGreaterThan(100);
    }

    @ParameterizedTest
    @EnumSource(names = {"H2", "POSTGRES", "MARIADB"})
    void comparingTokensInJavaLosesUpdates(Kind kind) {
        assertThat(run(kind, UpdateStrategy.COMPARE_IN_JAVA, 1_000).lost()).isGreaterThan(100);
    }

    @SuppressWarnings("SystemOut") // reports the measured numbers
    private static OverlappingHolders.Outcome run(Kind kind, UpdateStrategy guard, int sections) {
        try (FenceDatabase database = kind.open();
                OverlappingHolders holders = new OverlappingHolders(database, guard)) {
            long began = System.nanoTime();
            OverlappingHolders.Outcome outcome = holders.commit(sections);
            System.out.printf("%s %s: %s in %d ms%n", kind, guard, outcome, (System.nanoTime() - began) / 1_000_000);
            return outcome;
        }
    }
}
