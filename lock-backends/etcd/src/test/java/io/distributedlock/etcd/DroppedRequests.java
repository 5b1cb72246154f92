package io.distributedlock.etcd;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import java.util.concurrent.atomic.AtomicInteger;

/** Drops and counts all requests of one kind, so that they get no reply. */
final class DroppedRequests implements ClientInterceptor {

    private final AtomicInteger count = new AtomicInteger();
    private volatile String kind = "";

    /** @param wanted the name of a gRPC method */
    void drop(String wanted) {
        kind = wanted;
    }

    int count() {
        return count.get();
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            private volatile boolean isDropped;

            @Override
            public void sendMessage(Q message) {
                isDropped = kind.equals(method.getBareMethodName());
                if (isDropped) {
                    count.incrementAndGet();
                } else {
                    super.sendMessage(message);
                }
            }

            @Override
            public void halfClose() {
                if (!isDropped) {
                    super.halfClose();
                }
            }
        };
    }
}
