package io.distributedlock.etcd;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import java.io.InputStream;

/**
 * Makes a client's search for orphaned keys find nothing. In the released version, that search can delete a held lock,
 * and any stall of three seconds starts it.
 */
final class NoOrphanSearch implements ClientInterceptor {

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        ClientCall<Q, R> call = next.newCall(method, options);
        if (!"LeaseTimeToLive".equals(method.getBareMethodName())) {
            return call;
        }
        return new SimpleForwardingClientCall<>(call) {
            @Override
            public void sendMessage(Q message) {
                super.sendMessage(method.parseRequest(InputStream.nullInputStream())); // names no lease
            }
        };
    }
}
