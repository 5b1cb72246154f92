package io.distributedlock.request;

import io.distributedlock.LockManager;
import org.springframework.boot.jetty.JettyServerCustomizer;
import org.springframework.context.annotation.Bean;

class JettyHolderTests extends HolderContract {

    static class Jetty {

        @Bean
        JettyServerCustomizer handler(LockManager locks) {
            return server -> server.insertHandler(new LockingHandler(locks));
        }
    }

    @Override
    boolean reportsTheEndOfAnAsyncDispatch() {
        return true;
    }

    @Override
    Class<?> container() {
        return Jetty.class;
    }
}
