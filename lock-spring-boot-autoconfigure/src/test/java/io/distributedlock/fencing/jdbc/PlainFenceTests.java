package io.distributedlock.fencing.jdbc;

import io.distributedlock.testserver.EmbeddedDatabase;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Not on SQLite, which has only one writing transaction at a time. */
@Tag("stores")
class PlainFenceTests {

    @Nested
    class OnHsqldb extends PlainFenceContract {

        @Override
        protected FenceDatabase open() {
            return FenceDatabase.plain(EmbeddedDatabase.HSQLDB.create().replace("tx=locks", "tx=mvcc"), "hsqldb");
        }
    }

    @Nested
    class OnDerby extends PlainFenceContract {

        @Override
        protected FenceDatabase open() {
            return FenceDatabase.plain(EmbeddedDatabase.DERBY.create(), "derby");
        }
    }

    @Nested
    class OnFirebird extends PlainFenceContract {

        @Override
        protected FenceDatabase open() {
            return FenceDatabase.plain(EmbeddedDatabase.FIREBIRD.create(), "firebird");
        }
    }
}
