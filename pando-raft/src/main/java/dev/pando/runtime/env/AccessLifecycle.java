package dev.pando.runtime.env;

import dev.pando.Authorizer;
import dev.pando.RaftOptions;
import dev.pando.StartException;
import dev.pando.access.AccessControl;
import dev.pando.access.AccessFile;
import dev.pando.access.AuditLog;
import dev.pando.access.PolicyException;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.EventLoop;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Creates the {@link AccessControl} of a member or host, and keeps it current. Called by any thread. */
public final class AccessLifecycle {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(AccessControl.REFRESH_INTERVAL_MS);

    private AccessLifecycle() {}

    /** @throws StartException if the access file is unusable */
    public static AccessControl open(RaftOptions options, Environment environment) {
        return open(options, environment.isSilent() ? AuditLog.discarding() : new AuditLog());
    }

    /** @throws StartException if the access file is unusable */
    public static AccessControl open(RaftOptions options, AuditLog audit) {
        Path file = options.accessFile();
        if (file != null) {
            return AccessControl.byFile(read(file), audit);
        }
        Authorizer authorizer = options.authorizer();
        return authorizer == null ? AccessControl.off(audit) : AccessControl.byAuthorizer(authorizer, audit);
    }

    /** Keeps the deny list current while discovery or repair has the member's port, on the loop of that phase. */
    public static void refreshDuringStart(EventLoop loop, RaftOptions options, Environment environment) {
        if (options.accessFile() != null && environment.groupName() == null) {
            refreshOn(loop, environment.access(options));
        }
    }

    /** Rejects a group's options that set a policy which its host would not enforce. */
    public static void checkGroup(String group, RaftOptions ofGroup, RaftOptions ofHost) {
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

    /** Refreshes until the loop is closed. Other work on the loop delays a withdrawal. */
    public static void refreshOn(EventLoop loop, AccessControl access) {
        loop.schedule(INTERVAL_NANOS, () -> {
            access.refresh();
            refreshOn(loop, access);
        });
    }
}
