package dev.pando.access;

import dev.pando.AccessDeniedException;
import dev.pando.AccessRole;
import dev.pando.Authorizer;
import dev.pando.transport.Principal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.StringJoiner;

/**
 * The sender of a request to a host as a whole, such as a request to list or delete groups. The code that serves the
 * request uses this object to check the sender's rights with the host's {@link AccessControl}. Thread-safe.
 *
 * <p>The methods that return a boolean only decide. The {@code require} methods also write the audit log, and throw
 * {@link AccessDeniedException}. If the access file has {@code mode audit}, a request without a grant is logged but
 * proceeds.
 */
public final class HostCaller {
    /** The host itself, or another host. Hosts send periodic requests, which are not audited. */
    public static final HostCaller HOST = new HostCaller(
            AccessControl.off(AuditLog.discarding()),
            new Caller(new Principal("host", /* serial= */ "", /* isMember= */ true), ""));

    public static final Permission FLEET_MONITOR = Permission.onAnyMachine(AccessRole.MONITOR, Authorizer.ALL);
    public static final Permission FLEET_ADMIN = Permission.onEverything(AccessRole.ADMIN);

    /** An audit line lists groups up to this length and one more name, so that it is not truncated. */
    private static final int NAMES_LENGTH = 300;

    private final AccessControl control;
    private final Caller caller;

    public HostCaller(AccessControl control, Caller caller) {
        this.control = control;
        this.caller = caller;
    }

    public String name() {
        return caller.principal().name();
    }

    /** Returns what a caller needs to learn that a group exists, and where. */
    public static Permission toSee(String group) {
        return Permission.onAnyMachine(AccessRole.MONITOR, group);
    }

    public boolean sees(String group) {
        return may(toSee(group));
    }

    public boolean mayAdminister(String group) {
        return may(Permission.onWholeGroup(AccessRole.ADMIN, group));
    }

    /** Returns whether a request would proceed. */
    public boolean may(Permission needed) {
        return control.allows(caller.principal(), needed);
    }

    /**
     * Returns whether a request would proceed even if the policy were enforced. Differs from {@link #may} only in
     * {@code mode audit}.
     */
    public boolean isGranted(Permission needed) {
        Policy policy = control.policy();
        Principal principal = caller.principal();
        boolean lacksGrant = policy != null
                && !principal.isMember()
                && !policy.allows(principal, needed.role(), needed.group(), needed.machine());
        return !lacksGrant && may(needed);
    }

    /** Audits a request, and throws {@link AccessDeniedException} unless it may proceed. */
    public void require(String action, Permission needed) {
        String denial = control.check(caller, action, needed);
        if (denial != null) {
            throw new AccessDeniedException(denial);
        }
    }

    /** Like {@link #require}, but audits only a denial. For one of several checks of a request. */
    public void requireQuietly(String action, Permission needed) {
        if (!isGranted(needed)) {
            require(action, needed);
        }
    }

    /** Requires the role {@code admin} on each of the groups. Without groups, requires it on all. */
    public void requireAdminOf(String action, Collection<String> groups) {
        if (groups.isEmpty()) {
            require(action, FLEET_ADMIN);
            return;
        }
        List<String> granted = new ArrayList<>();
        for (String group : groups) {
            Permission needed = Permission.onWholeGroup(AccessRole.ADMIN, group);
            if (isGranted(needed)) {
                granted.add(needed.group());
            } else {
                require(action, needed); // throws, except in mode audit
            }
        }
        auditAllowed(action, granted);
    }

    /** Audits a request on many groups with few lines, each of which lists several groups. */
    private void auditAllowed(String action, List<String> groups) {
        Iterator<String> remaining = groups.iterator();
        while (remaining.hasNext()) {
            StringJoiner names = new StringJoiner(",");
            while (remaining.hasNext() && names.length() < NAMES_LENGTH) {
                names.add(remaining.next());
            }
            control.auditAllowed(caller, action, new Permission(AccessRole.ADMIN, names.toString(), Authorizer.ALL));
        }
    }

    /**
     * Requires a member's credential, which no role replaces. Only hosts send such requests, so the check applies even
     * in {@code mode audit}.
     */
    public void requireMember(String action) {
        if (control.isEnabled() && !caller.principal().isMember()) {
            control.audit().rejected(caller, action, "The request needs a member certificate.");
            throw new AccessDeniedException(
                    "Access denied: only hosts may send the request '" + action + "'. It needs a member certificate.");
        }
        require(action, FLEET_ADMIN);
    }
}
