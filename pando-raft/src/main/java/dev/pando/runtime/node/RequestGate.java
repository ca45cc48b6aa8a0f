package dev.pando.runtime.node;

import dev.pando.AccessRole;
import dev.pando.access.AccessControl;
import dev.pando.access.Permission;
import dev.pando.access.Policy;
import dev.pando.internal.command.Placeholders;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.Rejections;
import dev.pando.runtime.metrics.StatusPoller;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes each request of a remote client, before {@link PacketRouter} serves or forwards it. {@link ClientRules}
 * gives the role that a packet needs, and a state machine's codec may change that for a command or query
 * ({@link RequestRoles}). {@link AccessControl} then decides by the policy, and writes the audit log.
 *
 * <p>In this class, a null role or permission means that the codec failed to state the role. A denial is sent from here
 * and never reaches the Raft core, so it wakes no idle group. Runs on the node's loop.
 */
final class RequestGate {
    /** Replaces a sequence number in a rejection that applies to the whole packet. */
    private static final long WHOLE_PACKET = 0;

    private final NodeContext node;
    private final AccessControl access;
    private final String group;
    private final RequestRoles roles;

    RequestGate(NodeContext node, AccessControl access, String group, RequestRoles roles) {
        this.node = node;
        this.access = access;
        this.group = group;
        this.roles = roles;
    }

    /** Returns the packet to handle, or null if the client has been sent a rejection. The packet must have a rule. */
    @Nullable Packet admit(ClientCaller client, Packet packet) {
        ClientRules.Rule rule = ruleOf(packet);
        if (packet instanceof Packet.Append append) {
            boolean isOnlyForSession = append.payloads().isEmpty() || Placeholders.areIn(append);
            if (isOnlyForSession) {
                return admitForSession(client, append);
            }
            return admitPayloads(client, append);
        }
        if (!needsCheck(rule.role())) {
            return packet;
        }
        if (client.isProbe() && packet instanceof Packet.Status) {
            return packet;
        }
        Optional<String> denial = authorizeRequest(client, packet);
        if (denial.isEmpty()) {
            return packet;
        }
        Packet.Refusal reason = client.denial(denial.get());
        if (packet instanceof Packet.CloseSession close) {
            send(client, new Packet.AppendRefused(close.session(), /* firstSequence= */ 0, reason, WHOLE_PACKET));
        } else {
            send(client, new Packet.Refused(rule.requestId().applyAsLong(packet), reason));
        }
        return null;
    }

    /** Admin operations are audited even if access control is off. */
    private boolean needsCheck(@Nullable AccessRole role) {
        return access.isEnabled() || role == AccessRole.ADMIN;
    }

    /** Checks an open request again. Returns false if the client has been sent a denial. */
    boolean readmit(ClientCaller client, Packet request) {
        Permission needed = permissionFor(request);
        if (needed != null && access.allows(client.principal(), needed)) {
            return true;
        }
        Packet admitted = admit(client, request);
        return admitted != null;
    }

    boolean maySeeStatus(ClientCaller client) {
        return access.allows(client.principal(), Permission.onAnyMachine(AccessRole.MONITOR, group));
    }

    /** Returns a response without the texts that the client may not read. */
    Packet redact(ClientCaller client, Packet response) {
        if (!access.isEnabled() || !(response instanceof Packet.StatusReply status)) {
            return response;
        }
        return StatusRedaction.apply(
                status,
                machine -> access.allows(client.principal(), Permission.onMachine(AccessRole.READ, group, machine)));
    }

    private static ClientRules.Rule ruleOf(Packet packet) {
        return Objects.requireNonNull(ClientRules.of(packet.getClass()));
    }

    private static boolean isPing(Packet packet) {
        return (packet instanceof Packet.Status status && status.requestId() == StatusPoller.PING_ID)
                || (packet instanceof Packet.ReadIndex read && read.requestId() == StatusPoller.PING_ID);
    }

    /** Decides on a packet other than an append. Returns the message of the denial, if it is denied. */
    private Optional<String> authorizeRequest(ClientCaller client, Packet packet) {
        if (!isPing(packet)) {
            return authorize(client, packet, permissionFor(packet));
        }
        // Every client pings by itself, so auditing its pings would hide the denials that matter.
        if (maySeeStatus(client)) {
            return Optional.empty();
        }
        return Optional.of("Access denied: the caller lacks the role 'monitor'.");
    }

    /** Returns what a packet other than an append needs; null if its state machine's codec fails. */
    private @Nullable Permission permissionFor(Packet packet) {
        ClientRules.Rule rule = ruleOf(packet);
        if (packet instanceof Packet.Query query) {
            return onMachine(roles.ofQuery(query), query.machine(), query.target());
        }
        if (packet instanceof Packet.Retire retire) {
            return Permission.onMachine(rule.role(), group, retire.machine());
        }
        return rule.scope() == ClientRules.Scope.ANY_MACHINE
                ? Permission.onAnyMachine(rule.role(), group)
                : Permission.onWholeGroup(rule.role(), group);
    }

    private @Nullable Permission onMachine(@Nullable AccessRole role, int id, Packet.@Nullable MachineRef target) {
        return role == null ? null : Permission.onMachine(role, group, roles.nameOf(id, target));
    }

    /** Decides on a request, and audits the decision. Returns the message of the denial, if it is denied. */
    private Optional<String> authorize(ClientCaller client, Packet packet, @Nullable Permission needed) {
        String action = ruleOf(packet).action().apply(packet);
        if (packet instanceof Packet.Leave) {
            action += ": member " + node.self();
        }
        if (needed == null) {
            return authorizeUnknownRole(client, action);
        }
        String denial = access.check(client.caller(), action, needed);
        return Optional.ofNullable(denial);
    }

    /** Denies a request whose codec has failed, unless the caller is a member or the policy is not enforced. */
    private Optional<String> authorizeUnknownRole(ClientCaller client, String action) {
        Policy policy = access.policy();
        boolean isAuditOnly = policy != null && !policy.isEnforced();
        if (client.principal().isMember() || isAuditOnly) {
            String denial = access.check(client.caller(), action, Permission.onWholeGroup(AccessRole.ADMIN, group));
            return Optional.ofNullable(denial);
        }
        access.audit().rejected(client.caller(), action, "The state machine's codec could not state the role.");
        return Optional.of(
                "Access denied: the state machine's codec could not state the role that the request needs. Use the same"
                        + " codec in the client and the members, and check the member's log.");
    }

    /**
     * Admits an append without commands. It is either empty, to renew its session, or has {@link Placeholders}, which
     * use up the sequence numbers of denied commands. Both need the same role as opening the session.
     */
    private @Nullable Packet admitForSession(ClientCaller client, Packet.Append append) {
        Permission needed = Permission.onAnyMachine(AccessRole.READ, group);
        String denial = access.check(client.caller(), "continue session", needed);
        if (denial == null) {
            return append;
        }
        // After DENIED, a client sends a placeholder. A denied placeholder therefore gets INVALID, which ends the
        // session.
        boolean isRenewal = append.payloads().isEmpty();
        Packet.Refusal reason = isRenewal ? client.denial(denial) : Rejections.invalid(denial);
        reject(client, append, reason, WHOLE_PACKET);
        return null;
    }

    /** Admits all payloads or none, because a client relies on at most one rejection for each packet. */
    private @Nullable Packet admitPayloads(ClientCaller client, Packet.Append append) {
        AccessRole role = roles.ofCommands(append.machine(), append.payloads());
        if (!needsCheck(role)) {
            return append;
        }
        boolean isAllowed;
        if (hasRole(client, append, role)) {
            isAllowed = authorizeOrReject(client, append, role);
        } else {
            isAllowed = authorizeOrRejectInOrder(client, append);
        }
        if (!isAllowed) {
            return null;
        }
        if (!roles.canJudge(append)) {
            return admitWithoutCodec(client, append);
        }
        return append;
    }

    /** Returns whether the client has a role on the append's state machine. Neither audits nor responds. */
    private boolean hasRole(ClientCaller client, Packet.Append append, @Nullable AccessRole role) {
        Permission needed = onMachine(role, append.machine(), append.target());
        return needed != null && access.allows(client.principal(), needed);
    }

    /**
     * Decides on each payload, for a client that lacks the highest role among them. The rejection must name the first
     * denied payload, because an older client assumes that those before it may be in the log.
     */
    private boolean authorizeOrRejectInOrder(ClientCaller client, Packet.Append append) {
        for (byte[] payload : append.payloads()) {
            AccessRole role = roles.ofCommands(append.machine(), List.of(payload));
            if (hasRole(client, append, role)) {
                continue;
            }
            boolean isAllowed = authorizeOrReject(client, append, role);
            if (!isAllowed) {
                return false;
            }
        }
        return authorizeOrReject(client, append, roles.ofCommands(append.machine(), append.payloads()));
    }

    /** Decides on the payloads that need a role, and audits that. Returns false if the client has been sent a denial. */
    private boolean authorizeOrReject(ClientCaller client, Packet.Append append, @Nullable AccessRole role) {
        Permission needed = onMachine(role, append.machine(), append.target());
        Optional<String> denial = authorize(client, append, needed);
        if (denial.isPresent()) {
            reject(client, append, client.denial(denial.get()), deniedSequence(append, role));
        }
        return denial.isEmpty();
    }

    /** Returns the sequence number of the first payload that needs the role, or {@link #WHOLE_PACKET} if all do. */
    private long deniedSequence(Packet.Append append, @Nullable AccessRole role) {
        List<Boolean> needsRole = append.payloads().stream()
                .map(payload -> roles.ofCommands(append.machine(), List.of(payload)) == role)
                .toList();
        if (!needsRole.contains(false)) {
            return WHOLE_PACKET;
        }
        int firstOffset = Math.max(0, needsRole.indexOf(true));
        return append.firstSequence() + firstOffset;
    }

    /**
     * Handles commands for a state machine that this member lacks. The leader may have it, and its commands may need
     * any role, so only an admin's commands are forwarded.
     */
    private @Nullable Packet admitWithoutCodec(ClientCaller client, Packet.Append append) {
        if (access.allows(client.principal(), Permission.onWholeGroup(AccessRole.ADMIN, group))) {
            return append;
        }
        boolean isOnOthers = roles.isListed(append.machine());
        if (!isOnOthers && append.target() != null) {
            return Placeholders.replacing(append); // the leader reports the unknown name, and the session continues
        }
        Packet.Refusal.Code code = isOnOthers ? Packet.Refusal.Code.HALTED : Packet.Refusal.Code.INVALID;
        String why = "This member has not registered the state machine with id " + append.machine()
                + ". Correct the name, or use another member.";
        reject(client, append, new Packet.Refusal(code, null, why), WHOLE_PACKET);
        return null;
    }

    private void reject(ClientCaller client, Packet.Append append, Packet.Refusal reason, long sequence) {
        send(client, new Packet.AppendRefused(append.session(), append.firstSequence(), reason, sequence));
    }

    private void send(ClientCaller client, Packet rejection) {
        boolean isSent = client.connection().send(node.group(), rejection);
        if (!isSent) {
            client.connection().close(); // the client retries on a new connection, instead of waiting forever
        }
    }
}
