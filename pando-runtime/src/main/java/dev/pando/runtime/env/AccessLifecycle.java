package dev.pando.runtime.env;

import dev.pando.Authorizer;
import dev.pando.StartException;
import dev.pando.access.AccessControl;
import dev.pando.access.AccessFile;
import dev.pando.access.AuditLog;
import dev.pando.access.PolicyException;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.EventLoop;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Creates the {@link AccessControl} of a member or host from its options. An operator may edit the access file while
 * the process runs, so this class also schedules the periodic refresh that reloads it. Called by any thread.
 */
public final class AccessLifecycle {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(AccessControl.REFRESH_INTERVAL_MS);

    private AccessLifecycle() {}

    /** @throws StartException if the access file is unusable */
    public static AccessControl open(NodeOptions options, Environment environment) {
        return open(options, environment.isSilent() ? AuditLog.discarding() : new AuditLog());
    }

    /** @throws StartException if the access file is unusable */
    public static AccessControl open(NodeOptions options, AuditLog audit) {
        Path file = options.accessFile();
        if (file != null) {
            return AccessControl.byFile(read(file), audit);
        }
        Authorizer authorizer = options.authorizer();
        return authorizer == null ? AccessControl.off(audit) : AccessControl.byAuthorizer(authorizer, audit);
    }

    /**
     * Keeps the access file's deny list current before the member runs. Peer discovery and repair already accept
     * connections on the member's port.
     *
     * @param loop the loop of the discovery or repair, whose closing ends the refreshes
     */
    public static void refreshDuringStart(EventLoop loop, NodeOptions options, Environment environment) {
        boolean isOnHost = environment.groupName() != null; // a host refreshes for all its replicas
        if (options.accessFile() != null && !isOnHost) {
            repeat(loop, environment.access(options)::refresh);
        }
    }

    /** Rejects a group's options that set a policy which its host would not enforce. */
    public static void checkGroup(String group, NodeOptions ofGroup, NodeOptions ofHost) {
        Path file = ofGroup.accessFile();
        Authorizer authorizer = ofGroup.authorizer();
        boolean hasOtherFile = file != null && !file.equals(ofHost.accessFile());
        boolean hasOtherAuthorizer = authorizer != null && !authorizer.equals(ofHost.authorizer());
        if (hasOtherFile || hasOtherAuthorizer) {
            throw new StartException("The options of group '" + group + "' set an access file or authorizer that is"
                    + " not the host's. A host has one policy for all groups: set it on the options on which you call"
                    + " host().");
        }
    }

    private static AccessFile read(Path file) {
        try {
            return AccessFile.open(file);
        } catch (PolicyException e) {
            throw new StartException(Failures.messageOf(e), e);
        }
    }

    /**
     * Refreshes periodically until the loop is closed. While other work holds the loop, a right that has been withdrawn
     * stays in force.
     */
    public static void refreshOn(EventLoop loop, AccessControl access, PolicyRecord record) {
        repeat(loop, () -> {
            access.refresh();
            record.update();
        });
    }

    private static void repeat(EventLoop loop, Runnable refresh) {
        loop.schedule(INTERVAL_NANOS, () -> {
            refresh.run();
            repeat(loop, refresh);
        });
    }
}
