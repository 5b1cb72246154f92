package io.distributedlock.request;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import jakarta.servlet.ServletException;
import java.io.IOException;
import org.apache.catalina.Context;
import org.apache.catalina.Globals;
import org.apache.catalina.WebResourceRoot;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.springframework.boot.web.servlet.ServletContextInitializer;
import org.springframework.context.annotation.Bean;

class TomcatHolderTests extends HolderContract {

    static class Tomcat {

        @Bean
        ServletContextInitializer valveAndForwards(LockManager locks) {
            return container -> {
                Context tomcat = ((WebResourceRoot) container.getAttribute(Globals.RESOURCES_ATTR)).getContext();
                tomcat.setFireRequestListenersOnForwards(true);
                tomcat.getParent().getPipeline().addValve(new ValveBase(true) {
                    @Override
                    public void invoke(Request request, Response response) throws IOException, ServletException {
                        try (Lease _ = locks.acquire(LockRequest.of(CONTAINER))) {
                            getNext().invoke(request, response);
                        }
                    }
                });
            };
        }
    }

    @Override
    boolean reportsTheEndOfAnAsyncDispatch() {
        return false;
    }

    @Override
    Class<?> container() {
        return Tomcat.class;
    }
}
