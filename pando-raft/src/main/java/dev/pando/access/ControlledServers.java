package dev.pando.access;

import dev.pando.StartException;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;

/**
 * The members and hosts of this process that have a policy. An application's wrapper hides {@link AccessControlled}, but
 * passes on the future of {@code closed()}, which therefore identifies the wrapped server. Thread-safe.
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
        WeakReference<AccessControlled> known = SERVERS.get(closed);
        AccessControlled wrapped = known == null ? null : known.get();
        if (wrapped != null) {
            return wrapped;
        }
        if (!SERVERS.keySet().stream().allMatch(CompletableFuture::isDone)) {
            throw new StartException("This process has an access policy, and Pando cannot tell whether it applies to "
                    + server.getClass().getName() + ". Pass the member or host itself instead of a wrapper.");
        }
        AccessControl off = AccessControl.off(new AuditLog());
        return () -> off;
    }
}
