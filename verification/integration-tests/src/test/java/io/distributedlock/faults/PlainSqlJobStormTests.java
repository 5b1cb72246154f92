package io.distributedlock.faults;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.parallel.Isolated;

/** Takeovers with the locks in the plain SQL dialect. */
@Isolated("pauses and kills processes, which need the processors for themselves")
class PlainSqlJobStormTests extends PostgresJobStormTests {

    @Override
    List<String> store(int port) {
        List<String> store = new ArrayList<>(super.store(port));
        store.add("--lock.jdbc.dialect=select clock_timestamp() at time zone 'utc'");
        store.add("--lock.jdbc.table=plain_job_lock");
        return store;
    }
}
