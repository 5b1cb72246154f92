package io.distributedlock.internal.aop;

import java.io.EOFException;
import java.util.ArrayList;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.HttpHeaders;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpRequestDecorator;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** A WebFlux request that locked work can safely use after its client has left. */
final class DetachedRequest extends ServerHttpRequestDecorator {

    private final HttpHeaders headers;
    private final Sinks.Empty<Void> disconnect = Sinks.empty();

    DetachedRequest(ServerHttpRequest request) {
        super(request);
        this.headers = copyOf(request.getHeaders());
    }

    /**
     * A servlet container reuses the headers of a request for the next one, which may be another user's. Netty lists a
     * header once for each spelling of its name, and Spring's own copy would then repeat its values.
     */
    private static HttpHeaders copyOf(HttpHeaders live) {
        HttpHeaders copy = new HttpHeaders();
        live.forEach((name, values) -> copy.put(name, new ArrayList<>(values)));
        return HttpHeaders.readOnlyHttpHeaders(copy);
    }

    @Override
    public HttpHeaders getHeaders() {
        return headers;
    }

    /** After a disconnect, the unread body would be empty on Netty, and would never end on Tomcat. */
    @Override
    public Flux<DataBuffer> getBody() {
        return super.getBody().takeUntilOther(disconnect.asMono());
    }

    /** The exception is unchecked, so that {@code @Transactional} rolls back. By its cause, Spring logs no error. */
    void clientHasLeft() {
        var _ = disconnect.tryEmitError(new IllegalStateException(
                "The client has disconnected before the body of its request was read", new EOFException()));
    }
}
