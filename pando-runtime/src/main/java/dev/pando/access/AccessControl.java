package dev.pando.access;

import dev.pando.AccessRole;
import dev.pando.AccessStatus;
import dev.pando.Authorizer;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.GroupNames;
import dev.pando.transport.Principal;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes and audits the access decisions of one member or host. Its Raft port, its replicas and its HTTP server share
 * one instance, so that no listener can miss a withdrawal. Thread-safe; only {@link #refresh} reads the disk.
 *
 * <p>The decisions come from an {@link AccessFile} or from the application's {@link Authorizer}. With neither,
 * everything is allowed. A credential is <i>withdrawn</i> if a {@code deny} line of the file names it.
 *
 * <p>If the file has {@code mode audit}, a request without a grant is logged but proceeds. A member's credential needs
 * no grant. A withdrawn credential is rejected in every mode, even if it is a member's.
 *
 * <p>Grants select no keys, because every transaction, range and watch would then need a check of its own. A serial
 * number counts together with its holder's name, because tools spell an issuer's name in different ways, and a holder
 * can change its certificate's fingerprint.
 *
 * <p>A {@code deny} line applies in audit mode and to members, because a leaked key cannot wait for a rollout.
 */
public final class AccessControl {
    /** The principal of a certificate that proves no name. */
    private static final String NAMELESS = "cert:";

    private static final String NEEDS_NAME =
            "No grant can refer to this certificate, because it has neither a SPIFFE id"
                    + " nor exactly one common name (CN). Issue a certificate with one of them.";

    /** How often the owner calls {@link #refresh}. A changed file applies within two intervals. */
    public static final long REFRESH_INTERVAL_MS = 1_000;

    private static final int MAX_DENY_WARNINGS = 10;
    private static final int MAX_PRINTED_LENGTH = 256;
    private static final Logger LOG = LoggerFactory.getLogger(AccessControl.class);

    private final @Nullable AccessFile file;
    private final @Nullable Authorizer authorizer;
    private final AuditLog audit;
    private final Set<OpenRequests> holders = Collections.synchronizedSet(new LinkedHashSet<>());
    private final AtomicLong authorizerFailures = new AtomicLong();
    private final ServerCertificates certificates = new ServerCertificates();

    /** The policy that decides on requests. It follows the file's once withdrawn peers are disconnected. */
    private volatile @Nullable Policy requestPolicy;

    /** Null unless a transport applies the deny list. */
    private volatile @Nullable DenyListTransport connections;

    /** A holder of connections, watches, tails or waits, which outlast the decision that admitted them. */
    @FunctionalInterface
    public interface OpenRequests {
        /** Ends those that are no longer allowed. Runs on the thread that calls {@link #refresh}, and must not block. */
        void recheck();
    }

    private AccessControl(@Nullable AccessFile file, @Nullable Authorizer authorizer, AuditLog audit) {
        this.file = file;
        this.authorizer = authorizer;
        this.audit = audit;
        this.requestPolicy = file == null ? null : file.policy();
    }

    /** Allows everything, and still audits admin requests. */
    public static AccessControl off(AuditLog audit) {
        return new AccessControl(null, null, audit);
    }

    public static AccessControl byAuthorizer(Authorizer authorizer, AuditLog audit) {
        return new AccessControl(null, authorizer, audit);
    }

    public static AccessControl byFile(AccessFile file, AuditLog audit) {
        AccessControl control = new AccessControl(file, null, audit);
        audit.policyLoaded(file.name(), control.status());
        warnOfDenyLines(file);
        return control;
    }

    private static void warnOfDenyLines(AccessFile file) {
        List<String> warnings = file.policy().denyWarnings();
        warnings.stream().limit(MAX_DENY_WARNINGS).forEach(warning -> LOG.warn("{}: {}", file.name(), warning));
        if (warnings.size() > MAX_DENY_WARNINGS) {
            LOG.warn("{} has {} such lines. `pando access check` lists them all.", file.name(), warnings.size());
        }
    }

    public boolean isEnabled() {
        return file != null || authorizer != null;
    }

    /** Returns the policy in use, or null without an access file. */
    public @Nullable Policy policy() {
        return requestPolicy;
    }

    public AuditLog audit() {
        return audit;
    }

    ServerCertificates certificates() {
        return certificates;
    }

    public AccessStatus status() {
        Policy policy = policy();
        return certificates.state(policy).addTo(statusOf(policy));
    }

    private AccessStatus statusOf(@Nullable Policy policy) {
        long denials = audit.denialCount();
        if (file != null && policy != null) {
            AccessStatus.Mode mode = policy.isEnforced() ? AccessStatus.Mode.ENFORCE : AccessStatus.Mode.AUDIT;
            return new AccessStatus(mode, policy.hash(), file.problem(), denials);
        }
        if (authorizer != null) {
            return new AccessStatus(AccessStatus.Mode.CUSTOM, "", "", denials);
        }
        return denials == 0 ? AccessStatus.OFF : new AccessStatus(AccessStatus.Mode.OFF, "", "", denials);
    }

    /** Returns whether the deny list names the principal. That list also applies to members, and in {@code mode audit}. */
    public boolean isWithdrawn(Principal principal) {
        Policy policy = policy();
        return policy != null && policy.denies(principal);
    }

    /** Like {@link #isWithdrawn}, but for connections, to which a new policy applies first. */
    boolean mustDisconnect(Principal principal) {
        return file != null && file.policy().denies(principal);
    }

    void attach(DenyListTransport transport) {
        connections = transport;
        warnOfDeniedServers();
    }

    private void warnOfDeniedServers() {
        String problem = status().certificateProblem();
        if (!problem.isEmpty()) {
            LOG.warn("{}", problem);
        }
    }

    /** Decides without an audit line, to filter a listing or to recheck an open request. */
    public boolean allows(Principal principal, Permission needed) {
        Decision decision = decide(policy(), principal, needed);
        return decision == Decision.GRANTED || decision == Decision.NOT_ENFORCED;
    }

    /**
     * Decides on a request, and audits it.
     *
     * @param action the operation and its target, such as a member id. It must contain no key, value or token
     * @return the message for a caller that is denied; null if the request may proceed
     */
    public @Nullable String check(Caller caller, String action, Permission needed) {
        Policy policy = policy();
        return switch (decide(policy, caller.principal(), needed)) {
            case GRANTED -> {
                auditAllowed(caller, action, needed);
                yield null;
            }
            case NOT_ENFORCED -> {
                audit.denied(caller, action, needed, /* isEnforced= */ false);
                auditAllowed(caller, action, needed); // the log may omit the denial, but not a request that runs
                yield null;
            }
            case NOT_GRANTED -> {
                audit.denied(caller, action, needed, /* isEnforced= */ true);
                yield "Access denied: " + printable(caller.principal().name()) + " " + describeLack(needed) + ". "
                        + (caller.principal().name().equals(NAMELESS) ? NEEDS_NAME : remedyFor(needed));
            }
            case WITHDRAWN -> rejectWithdrawn(caller, action);
        };
    }

    /**
     * Describes the missing permission. A client looks up a group before it sends its request. If that lookup is
     * denied, the host cannot know which role the request would need, so the text lists the roles.
     */
    private static String describeLack(Permission needed) {
        String group = needed.group();
        if (GroupNames.isValid(group) && needed.equals(Permission.onAnyMachine(AccessRole.MONITOR, group))) {
            return "has no role on the group " + group + ". A write needs the role 'write', a read 'read', and the"
                    + " status 'monitor' on " + group + "/MACHINE";
        }
        return "lacks the role '" + needed.role() + "' on " + printable(needed.resource());
    }

    /** A role on everything reaches all teams. A scraper or the client of a raw log still needs one below admin. */
    private static String remedyFor(Permission needed) {
        if (!needed.equals(Permission.onEverything(needed.role()))) {
            return "An administrator can grant it in the access policy.";
        }
        return needed.role() == AccessRole.ADMIN
                ? "Ask an administrator to run this operation."
                : "Ask an administrator to run this operation, or to grant that role on everything.";
    }

    /** Audits a request by a principal on the deny list, and returns the message for that caller. */
    public String rejectWithdrawn(Caller caller, String action) {
        audit.rejected(caller, action, "The credential is on the deny list.");
        boolean isOwn = certificates.own().equals(Optional.of(caller.principal()));
        return "Access denied: the access policy has withdrawn the credential of "
                + printable(caller.principal().name()) + "."
                + describeDeniedSerial(caller.principal())
                + (isOwn ? " That is also the server's own certificate." : "");
    }

    /** Uses the file's policy, which applies to connections before it applies to requests. */
    private String describeDeniedSerial(Principal principal) {
        if (file == null || !file.policy().deniesOnlySerialOf(principal)) {
            return "";
        }
        return " This certificate's serial number, " + principal.serial()
                + ", is denied. The holder may have an outdated copy.";
    }

    /** Audits a request that proceeds, if its role calls for that. {@link #check} includes this step. */
    public void auditAllowed(Caller caller, String action, Permission needed) {
        Policy policy = policy();
        boolean auditsWrites = policy != null && policy.auditsWrites();
        AccessRole lowestAudited = auditsWrites ? AccessRole.WRITE : AccessRole.ADMIN;
        if (needed.role().includes(lowestAudited)) {
            audit.allowed(caller, action, needed);
        }
    }

    /** Audits an admitted read of a group's log. Applications may poll the log, so this needs {@code audit writes}. */
    public void auditLogRead(Caller caller, String action, String group) {
        Policy policy = policy();
        if (policy != null && policy.auditsWrites()) {
            audit.allowed(caller, action, Permission.onWholeGroup(AccessRole.READ, group));
        }
    }

    private enum Decision {
        GRANTED,
        NOT_GRANTED,
        /** No grant covers the request, but the file has {@code mode audit}: the request is logged and proceeds. */
        NOT_ENFORCED,
        /** The credential is on the deny list. */
        WITHDRAWN
    }

    private Decision decide(@Nullable Policy policy, Principal principal, Permission needed) {
        if (policy != null && policy.denies(principal)) {
            return Decision.WITHDRAWN;
        }
        Authorizer deciding = policy != null ? policy : authorizer;
        if (deciding == null || principal.isMember()) {
            return Decision.GRANTED;
        }
        boolean isGranted = askAuthorizer(deciding, principal, needed);
        if (isGranted) {
            return Decision.GRANTED;
        }
        boolean isEnforced = policy == null || policy.isEnforced();
        return isEnforced ? Decision.NOT_GRANTED : Decision.NOT_ENFORCED;
    }

    private boolean askAuthorizer(Authorizer deciding, Principal principal, Permission needed) {
        try {
            return deciding.allows(principal, needed.role(), needed.group(), needed.machine());
        } catch (Throwable e) { // application code may also throw checked exceptions and errors
            long count = authorizerFailures.incrementAndGet();
            if (Long.bitCount(count) == 1) { // callers can repeat the failure, so log only at powers of two
                LOG.error(
                        "The authorizer failed, so the request is denied. Failures so far: {}.",
                        count,
                        Failures.contained(e));
            }
            return false;
        }
    }

    /** Shortens a name that a caller has chosen, and replaces its control characters and line breaks. */
    static String printable(String name) {
        String shortened = name.substring(0, Math.min(name.length(), MAX_PRINTED_LENGTH));
        return shortened.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?");
    }

    /** Registers a holder. An idle replica must not be registered, because a recheck would wake it. */
    public void register(OpenRequests holder) {
        holders.add(holder);
    }

    public void unregister(OpenRequests holder) {
        holders.remove(holder);
    }

    /** Reloads the file, and rechecks open requests if rights may have changed. Must not run on an event loop. */
    public synchronized void refresh() {
        audit.summarize();
        certificates.onRefresh();
        if (file == null) {
            recheckOpenRequests(); // an authorizer can change its decisions at any time
            return;
        }
        boolean hasChanged = file.reload();
        if (!hasChanged) {
            return;
        }
        audit.policyLoaded(file.name(), statusOf(file.policy()));
        if (file.problem().isEmpty()) {
            disconnectWithdrawnPeers();
            requestPolicy = file.policy();
            recheckOpenRequests();
            warnOfDenyLines(file);
            warnOfDeniedServers();
        } else {
            LOG.error(
                    "{} The previous policy stays in use, but this server cannot restart until the file is corrected.",
                    file.problem());
        }
    }

    /**
     * Runs before requests see a new policy, because a denied request is final. A disconnected client retries instead,
     * and its next handshake shows whether it has a new certificate.
     */
    private void disconnectWithdrawnPeers() {
        DenyListTransport transport = connections;
        if (transport != null) {
            recheck(transport::recheck);
        }
    }

    private void recheckOpenRequests() {
        List.copyOf(holders).forEach(AccessControl::recheck);
    }

    private static void recheck(OpenRequests holder) {
        try {
            holder.recheck();
        } catch (RuntimeException e) {
            LOG.error("Open requests could not be checked against the access policy.", e);
        }
    }
}
