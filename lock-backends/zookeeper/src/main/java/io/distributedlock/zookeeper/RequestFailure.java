package io.distributedlock.zookeeper;

import io.distributedlock.spi.support.Causes;
import java.io.IOException;
import java.io.Serial;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;

/** ZooKeeper rejected a request, or its outcome is unknown. Where a retry cannot help, the message names the fix. */
final class RequestFailure extends IOException {

    @Serial
    private static final long serialVersionUID = 1;

    private final Code code;

    RequestFailure(Code code, String path) {
        super(KeeperException.create(code, path).getMessage() + fix(code));
        this.code = code;
    }

    /** Whether an ACL caused the failure, which only an administrator can fix. */
    static boolean isForbidden(Throwable failure) {
        return Causes.unwrap(failure) instanceof RequestFailure refusal && refusal.code == Code.NOAUTH;
    }

    private static String fix(Code code) {
        return switch (code) {
            case NOAUTH ->
                "; allow this client to create, read and delete nodes in the parents of the locks (setAcl),"
                        + " and let all instances give their nodes the same ACL";
            case INVALIDACL ->
                "; the client gives its nodes an ACL for users who are logged in, and is not:"
                        + " give it credentials or another ACLProvider";
            case AUTHFAILED, SESSIONCLOSEDREQUIRESASLAUTH -> "; the server does not accept the client's credentials";
            case NOTREADONLY ->
                "; this server is cut off from its ensemble and can only be read (readonlymode.enabled):"
                        + " bring back a majority of the servers";
            case EPHEMERALONLOCALSESSION ->
                "; this server gives clients local sessions, which cannot keep locks:"
                        + " set localSessionsUpgradingEnabled=true on all servers";
            case NOCHILDRENFOREPHEMERALS ->
                "; the locks have a root that goes with its session: use another one (lock.zookeeper.root)";
            case QUOTAEXCEEDED -> "; raise the quota of a node above (setquota) or take it away (delquota)";
            case THROTTLEDOP -> "; the server is overloaded and drops requests";
            case UNIMPLEMENTED -> "; locks need ZooKeeper 3.5 or later";
            default -> "";
        };
    }
}
