package io.distributedlock.zookeeper;

import io.distributedlock.internal.store.Causes;
import java.io.IOException;
import java.io.Serial;
import java.util.Set;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;

/** ZooKeeper rejected a request, or its outcome is unknown. Where a retry cannot help, the message names the fix. */
final class RequestFailure extends IOException {

    @Serial
    private static final long serialVersionUID = 1;

    private static final Set<Code> OUTAGES = Set.of(
            Code.CONNECTIONLOSS, Code.OPERATIONTIMEOUT, Code.REQUESTTIMEOUT, Code.SESSIONEXPIRED, Code.NOTREADONLY);

    private final Code code;

    RequestFailure(Code code, String path) {
        super(KeeperException.create(code, path).getMessage() + fix(code));
        this.code = code;
    }

    /** Whether an ACL caused the failure, which only an administrator can fix. */
    static boolean isForbidden(Throwable failure) {
        return Causes.unwrap(failure) instanceof RequestFailure refusal && refusal.code == Code.NOAUTH;
    }

    /** Whether the ensemble is unreachable, silent or without a majority. */
    static boolean isOutage(Throwable failure) {
        return Causes.isNetworkFailure(failure)
                || Causes.contain(
                        failure, cause -> cause instanceof RequestFailure failed && OUTAGES.contains(failed.code));
    }

    private static String fix(Code code) {
        return switch (code) {
            case NOAUTH ->
                "; allow this client to create, read and delete nodes under the locks' parent nodes (setAcl),"
                        + " and use the same ACL on all instances";
            case INVALIDACL ->
                "; the client's ACL requires authentication, but the client is not authenticated:"
                        + " give it credentials or another ACLProvider";
            case AUTHFAILED, SESSIONCLOSEDREQUIRESASLAUTH -> "; the server does not accept the client's credentials";
            case NOTREADONLY ->
                "; this server is partitioned from its ensemble and is read-only (readonlymode.enabled):"
                        + " restore a majority of the servers";
            case EPHEMERALONLOCALSESSION ->
                "; this server gives clients local sessions, which cannot hold locks:"
                        + " set localSessionsUpgradingEnabled=true on all servers";
            case NOCHILDRENFOREPHEMERALS ->
                "; the root of the locks is an ephemeral node: use another root (lock.zookeeper.root)";
            case QUOTAEXCEEDED -> "; raise the quota of the ancestor node (setquota) or remove it (delquota)";
            case THROTTLEDOP -> "; the server is overloaded and drops requests";
            case UNIMPLEMENTED -> "; locks need ZooKeeper 3.5 or later";
            default -> "";
        };
    }
}
