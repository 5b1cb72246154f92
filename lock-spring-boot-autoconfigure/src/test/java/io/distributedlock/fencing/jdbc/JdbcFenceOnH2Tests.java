package io.distributedlock.fencing.jdbc;

import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class JdbcFenceOnH2Tests extends JdbcFenceTransactionContract {

    @Override
    protected FenceDatabase open() {
        return FenceDatabase.h2(30_000);
    }

    @Override
    protected void expectATimeout() {
        database.close();
        database = FenceDatabase.h2(1_000);
        fence = database.fence().build();
    }
}
