package dev.pando.access;

import dev.pando.StartException;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;

/**
 * A registry of the members and hosts of this process that have an access policy. Thread-safe.
 *
 * <p>An HTTP server must enforce the policy of the member or host that it serves, and normally finds it through
 * {@link AccessControlled}. But the application may pass its own wrapper, such as a proxy, which lacks that interface.
 * A wrapper usually returns the wrapped server's future from {@code closed()}, so that future is the registry's key.
 */
public final class ControlledServers {
    private static final Map<CompletableFuture<Void>, WeakReference<AccessControlled>> SERVERS = new WeakHashMap<>();

    private ControlledServers() {}

    public static synchronized void add(AccessControlled server, CompletableFuture<Void> closed) {
        if (server.accessControl().isEnabled()) {
            SERVERS.put(closed, new WeakReference<>(server));
        }
    }

    /**
     * Returns the access control of a member, a host, or a wrapper of either.
     *
     * @throws StartException if the wrapper may hide a policy
     */
    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    public static synchronized AccessControlled find(Object server, CompletableFuture<Void> closed) {
        if (server instanceof AccessControlled controlled) {
            return controlled;
        }
        WeakReference<AccessControlled> registered = SERVERS.get(closed);
        AccessControlled wrapped = registered == null ? null : registered.get();
        if (wrapped != null) {
            return wrapped;
        }
        boolean isAnyPolicyInUse = SERVERS.keySet().stream().anyMatch(serverClosed -> !serverClosed.isDone());
        if (isAnyPolicyInUse) {
            throw new StartException("This process has an access policy, and Pando cannot tell whether it applies to "
                    + server.getClass().getName() + ". Pass the member or host itself instead of a wrapper.");
        }
        AccessControl off = AccessControl.off(new AuditLog());
        return () -> off;
    }
}
