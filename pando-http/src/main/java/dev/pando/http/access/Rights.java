package dev.pando.http.access;

import dev.pando.AccessRole;
import dev.pando.AccessStatus;
import dev.pando.Authorizer;
import dev.pando.access.AccessControl;
import dev.pando.access.Permission;
import dev.pando.access.Policy;
import dev.pando.http.access.Authenticator.Presented;
import dev.pando.http.access.Authenticator.Sender;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.transport.Principal;

/**
 * What the sender of one request may do. The server creates this object when it authenticates the request, and calls
 * {@link #require} before the endpoint runs. Endpoints use the other checks to leave out what the sender may not see.
 *
 * <p>An unnamed token (see {@link Authenticator}) has a fixed access. For any other sender, each method consults the
 * current policy, so the result can change while a request is open. A "machine" is a state machine. Thread-safe.
 */
public final class Rights {
    private final Authenticator authenticator;
    private final AccessControl control;
    private final Presented presented;
    private final String group;
    private volatile Sender sender;

    /**
     * @param group the group that the request addresses; {@link Authorizer#ANY} for a host's own routes
     * @throws ProblemException if the request is not authenticated
     */
    public Rights(Authenticator authenticator, Presented presented, String group) {
        this.authenticator = authenticator;
        this.control = authenticator.control();
        this.presented = presented;
        this.group = group;
        this.sender = authenticator.authenticate(presented);
    }

    public String group() {
        return group;
    }

    public boolean isAnonymous() {
        return sender.isAnonymous();
    }

    public String principal() {
        return sender.caller().principal().name();
    }

    /** Returns whether a policy or an authorizer applies. Otherwise any sender that may write may read all data too. */
    public boolean isControlled() {
        return control.isEnabled();
    }

    public AccessStatus policy() {
        return control.status();
    }

    /** Returns whether the request addresses a host, and not one of its groups. */
    public boolean isForHost() {
        return group.equals(Authorizer.ANY);
    }

    public Permission onAnyMachine(AccessRole role) {
        return isForHost() ? Permission.onAnything(role) : Permission.onAnyMachine(role, group);
    }

    public boolean hasOnMachine(AccessRole role, String machine) {
        return allows(Permission.onMachine(role, group, machine));
    }

    /** For a host's own routes, this asks about all groups. */
    public boolean hasOnWholeGroup(AccessRole role) {
        return allows(Permission.onWholeGroup(role, group));
    }

    public boolean seesGroup(String name) {
        return allows(Permission.onAnyMachine(AccessRole.MONITOR, name));
    }

    public boolean readsGroup(String name) {
        return allows(Permission.onWholeGroup(AccessRole.READ, name));
    }

    /** Returns whether the sender has a permission, without writing to the audit log. */
    public boolean allows(Permission needed) {
        Sender current = sender;
        Access fixedAccess = current.fixedAccess();
        if (fixedAccess != null) {
            return fixedAccess.includes(needed.role());
        }
        return !lacksCredential(needed) && control.allows(current.caller().principal(), needed);
    }

    /**
     * Returns whether an anonymous sender must be denied. On a server that asks for credentials, only an explicit grant
     * admits that sender. Neither {@code mode audit}, which only logs denials, nor a lenient authorizer does.
     */
    private boolean lacksCredential(Permission needed) {
        if (!isAnonymous() || !authenticator.expectsCredentials()) {
            return false;
        }
        Policy policy = control.policy();
        return policy == null || !policy.allows(Principal.ANONYMOUS, needed.role(), needed.group(), needed.machine());
    }

    /**
     * Checks a permission, and reports the decision to the audit log.
     *
     * @throws ProblemException if the request is denied
     */
    public void require(String action, Permission needed) {
        Sender current = sender;
        Access fixedAccess = current.fixedAccess();
        if (fixedAccess != null && fixedAccess.includes(needed.role())) {
            control.auditAllowed(current.caller(), action, needed);
            return;
        }
        if (fixedAccess != null) {
            control.audit().denied(current.caller(), action, needed, /* isEnforced= */ true);
            throw withNeededPermission(needed, readOnly(action));
        }
        if (lacksCredential(needed)) {
            String reason = "The request needs the role '" + needed.role() + "'.";
            control.audit().denied(current.caller(), action, needed, /* isEnforced= */ true);
            throw withNeededPermission(needed, authenticator.missingCredential(reason));
        }
        String denial = control.check(current.caller(), action, needed);
        if (denial != null) {
            throw withNeededPermission(needed, denied(denial));
        }
    }

    /** Reports an admitted read of the group's log to the audit log. */
    public void auditLogRead(String action) {
        control.auditLogRead(sender.caller(), action, group);
    }

    /** Like {@link #require}, but audits only a denial. */
    public void requireQuietly(String action, Permission needed) {
        if (!allows(needed)) {
            require(action, needed);
        }
    }

    /** @throws ProblemException if a credential of the request is no longer valid */
    void authenticateAgain() {
        sender = authenticator.authenticateAgain(presented, sender);
    }

    private ProblemException denied(String denial) {
        if (isAnonymous() && Authenticator.hasNamedTokens(control)) {
            return authenticator.missingCredential(denial);
        }
        return new ProblemException(Problem.ACCESS_DENIED, denial).withBearerError("insufficient_scope");
    }

    private ProblemException readOnly(String action) {
        String detail = "The read-only token allows only GET, HEAD and queries, not " + action + ".";
        if (!authenticator.acceptsWriters()) {
            detail += " This server has no full token; " + authenticator.howToAddToken();
        }
        return new ProblemException(Problem.READ_ONLY, detail).withBearerError("insufficient_scope");
    }

    private static ProblemException withNeededPermission(Permission needed, ProblemException why) {
        return why.with("role", needed.role().toString()).with("resource", needed.resource());
    }
}
