package io.distributedlock.request;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

class LockingHandler extends Handler.Wrapper {

    private final LockManager locks;

    LockingHandler(LockManager locks) {
        this.locks = locks;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        try (Lease lease = locks.acquire(LockRequest.of(HolderContract.CONTAINER))) {
            return super.handle(request, response, callback);
        }
    }
}
