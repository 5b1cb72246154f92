package io.distributedlock.etcd;

import io.distributedlock.internal.store.Causes;
import java.io.IOException;
import java.io.Serial;
import java.util.concurrent.TimeoutException;

/** etcd refused a request, or its outcome is unknown. The message names the fix if a retry cannot help. */
final class EtcdFailure extends IOException {

    @Serial
    private static final long serialVersionUID = 1;

    private static final String OUT_OF_SPACE = "database space exceeded";

    private EtcdFailure(String message, Throwable cause) {
        super(message, cause);
    }

    @SuppressWarnings("ReferenceEquality")
    static EtcdFailure of(Throwable failure, String address) {
        Throwable cause = Causes.unwrap(failure);
        Throwable root = Causes.root(cause);
        String reason = cause instanceof TimeoutException ? "no reply in time" : String.valueOf(cause.getMessage());
        if (root != cause && root.getMessage() != null && !reason.contains(root.getMessage())) {
            reason += ": " + root.getMessage();
        }
        return new EtcdFailure("etcd at %s: %s%s".formatted(address, reason, fix(reason)), cause);
    }

    /** Whether the lease of a request no longer exists in etcd, and so neither do the keys attached to it. */
    static boolean isLeaseGone(Throwable failure) {
        return String.valueOf(Causes.unwrap(failure).getMessage()).contains("requested lease not found");
    }

    static boolean isOutOfSpace(Throwable failure) {
        return String.valueOf(Causes.unwrap(failure).getMessage()).contains(OUT_OF_SPACE);
    }

    /** Whether etcd did not reply or reported itself unavailable, rather than refusing only this request. */
    boolean isOutage() {
        return getCause() instanceof TimeoutException
                || String.valueOf(getMessage()).contains("UNAVAILABLE");
    }

    boolean isOfReplacedClient() {
        return String.valueOf(getMessage()).contains("Channel shutdown invoked");
    }

    private static String fix(String reason) {
        if (reason.contains("permission denied")) {
            return "; allow this user to read and write below the root of the locks"
                    + " (etcdctl role grant-permission ROLE readwrite --prefix=true ROOT)";
        }
        if (reason.contains("user name is empty") || reason.contains("authentication failed")) {
            return "; set a valid user and password (lock.etcd.user, lock.etcd.password)";
        }
        if (reason.contains(OUT_OF_SPACE)) {
            return "; compact and defragment etcd, then run 'etcdctl alarm disarm'";
        }
        return "";
    }
}
