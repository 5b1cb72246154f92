package io.distributedlock.fencing.web;

import io.distributedlock.LockManager;
import java.io.IOException;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;

/**
 * Sends the fencing tokens of the calling thread's leases with the requests of a {@code RestClient} or
 * {@code RestTemplate}. Use it only for services that check them, because the header contains lock names.
 */
public final class FencingRequestInterceptor implements ClientHttpRequestInterceptor {

    private final LockManager locks;
    private final int epoch;

    /**
     * Creates the interceptor of one client.
     *
     * @param locks the lock manager that knows the thread's leases
     * @param epoch this application's epoch, {@code lock.fencing.epoch}
     */
    public FencingRequestInterceptor(LockManager locks, int epoch) {
        this.locks = locks;
        this.epoch = epoch;
    }

    /**
     * Replaces the tokens of the request, which already has some if it is a retry. If the thread has no lease, the
     * request stays as it is.
     *
     * @throws io.distributedlock.LockLostException if a lease is known to be lost; the request is not sent
     */
    @Override
    public ClientHttpResponse intercept(HttpRequest request, byte[] body, ClientHttpRequestExecution execution)
            throws IOException {
        FencingTokenHeader.put(request.getHeaders(), locks.currentAll(), epoch);
        return execution.execute(request, body);
    }
}
