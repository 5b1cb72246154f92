package io.distributedlock.etcd;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Holds back one request of a client, so that later requests overtake it. */
final class DelayedRequest implements ClientInterceptor {

    static final String READ = "request_range";
    static final String DELETION = "request_delete_range";
    static final String PUT = "request_put";

    private final AtomicBoolean armed = new AtomicBoolean();
    private final CompletableFuture<Runnable> delayed = new CompletableFuture<>();
    private final CompletableFuture<Status> replied = new CompletableFuture<>();
    private volatile String operation = "";

    /** Holds back the next transaction that contains this operation. */
    void delayNext(String wanted) {
        operation = wanted;
        armed.set(true);
    }

    void awaitRequest() throws Exception {
        delayed.get(30, TimeUnit.SECONDS);
    }

    /** Sends the request, and returns once etcd has executed it. */
    void deliver() throws Exception {
        delayed.get(30, TimeUnit.SECONDS).run();
        Status status = replied.get(30, TimeUnit.SECONDS);
        if (!status.isOk()) {
            throw status.asException();
        }
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        ClientCall<Q, R> call = next.newCall(method, options);
        return "Txn".equals(method.getBareMethodName()) ? new Transaction<>(call) : call;
    }

    private final class Transaction<Q, R> extends SimpleForwardingClientCall<Q, R> {

        private volatile boolean isDelayed;

        Transaction(ClientCall<Q, R> call) {
            super(call);
        }

        @Override
        public void start(Listener<R> listener, Metadata headers) {
            super.start(
                    new SimpleForwardingClientCallListener<>(listener) {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            super.onClose(status, trailers);
                            if (isDelayed) {
                                replied.complete(status);
                            }
                        }
                    },
                    headers);
        }

        @Override
        public void sendMessage(Q message) {
            isDelayed = String.valueOf(message).contains(operation) && armed.compareAndSet(true, false);
            if (!isDelayed) {
                super.sendMessage(message);
                return;
            }
            delayed.complete(() -> {
                delegate().sendMessage(message);
                delegate().halfClose();
            });
        }

        @Override
        public void halfClose() {
            if (!isDelayed) {
                super.halfClose();
            }
        }
    }
}
