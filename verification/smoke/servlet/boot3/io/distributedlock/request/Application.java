package io.distributedlock.request;

import io.distributedlock.LockManager;
import io.distributedlock.boot3.LockManagerRegistry;
import java.util.concurrent.locks.Lock;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.web.servlet.ServletComponentScan;

@EnableAutoConfiguration
class Application {

    @ServletComponentScan
    static class ScannedListeners {}

    static Lock fromRegistry(LockManager locks, String name) {
        return new LockManagerRegistry(locks).obtain(name);
    }
}
