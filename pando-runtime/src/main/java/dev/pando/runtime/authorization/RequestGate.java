package dev.pando.runtime.authorization;

import dev.pando.AccessRole;
import dev.pando.access.AccessControl;
import dev.pando.access.Permission;
import dev.pando.access.Policy;
import dev.pando.internal.command.Placeholders;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.Rejections;
import dev.pando.runtime.metrics.StatusPoller;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes each request of a remote client, before {@link PacketRouter} serves or forwards it. {@link ClientRules}
 * gives the role that a packet needs, and a state machine's codec may change that for a command or query
 * ({@link RequestRoles}). {@link AccessControl} then decides by the policy, and writes the audit log.
 *
 * <p>In this class, a null role or permission means that the codec failed to state the role. A denial is sent from here
 * and never reaches the Raft core, so it wakes no idle group. Runs on the node's loop.
 */
public final class RequestGate {
    /** Replaces a sequence number in a rejection that applies to the whole packet. */
    private static final long WHOLE_PACKET = 0;

    private static final Permission ADMIN_OF_EVERYTHING = Permission.onEverything(AccessRole.ADMIN);

    private final NodeContext node;
    private final AccessControl access;
    private final String group;
    private final RequestRoles roles;

    public RequestGate(NodeContext node, AccessControl access, String group, RequestRoles roles) {
        this.node = node;
        this.access = access;
        this.group = group;
        this.roles = roles;
    }

    /** Returns the packet to handle, or null if the client has been sent a rejection. The packet must have a rule. */
    public @Nullable Packet admit(ClientCaller client, Packet packet) {
        ClientRules.Rule rule = ruleOf(packet);
        if (packet instanceof Packet.Append append) {
            boolean isOnlyForSession = append.payloads().isEmpty() || Placeholders.areIn(append);
            if (isOnlyForSession) {
                return admitForSession(client, append);
            }
            return admitPayloads(client, append);
        }
        if (!needsCheck(rule.role())) {
            auditExport(client, packet);
            return packet;
        }
        if (client.isProbe() && packet instanceof Packet.Status) {
            return packet;
        }
        Optional<String> denial = authorizeRequest(client, packet);
        if (denial.isEmpty()) {
            auditExport(client, packet);
            return packet;
        }
        Packet.Refusal reason = Rejections.denied(denial.get());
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
        if (allows(client, needed)) {
            return true;
        }
        Packet admitted = admit(client, request);
        return admitted != null;
    }

    public boolean maySeeStatus(ClientCaller client) {
        return access.allows(client.principal(), Permission.onAnyMachine(AccessRole.MONITOR, group));
    }

    /** Returns a response without the texts that the client may not read. */
    public Packet redact(ClientCaller client, Packet response) {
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
            return authorize(client, actionOf(packet), permissionFor(packet));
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

    private String actionOf(Packet packet) {
        String action = ruleOf(packet).action().apply(packet);
        return packet instanceof Packet.Leave ? action + ": member " + node.self() : action;
    }

    /** Audits an admitted request for all of the group's data, whose role alone would give it no line. */
    private void auditExport(ClientCaller client, Packet packet) {
        if (packet instanceof Packet.ExportOpen) {
            access.audit().allowed(client.caller(), actionOf(packet), Permission.onWholeGroup(AccessRole.READ, group));
        } else if (packet instanceof Packet.Tail || packet instanceof Packet.ExportEntries) {
            access.auditLogRead(client.caller(), actionOf(packet), group);
        }
    }

    /** Decides on a request, and audits the decision. Returns the message of the denial, if it is denied. */
    private Optional<String> authorize(ClientCaller client, String action, @Nullable Permission needed) {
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
        if (client.principal().isMember() || isAuditOnly || !access.isEnabled()) {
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
        Packet.Refusal reason = isRenewal ? Rejections.denied(denial) : Rejections.invalid(denial);
        reject(client, append, reason, WHOLE_PACKET);
        return null;
    }

    /** Admits all payloads or none, because a client relies on at most one rejection for each packet. */
    private @Nullable Packet admitPayloads(ClientCaller client, Packet.Append append) {
        AccessRole role = roles.ofCommands(append.machine(), append.payloads());
        if (!needsCheck(role)) {
            return append;
        }
        boolean isAllowed = authorizeOrReject(client, append, needsOf(client, append, role));
        if (!isAllowed) {
            return null;
        }
        if (!roles.canJudge(append)) {
            return admitWithoutCodec(client, append);
        }
        return append;
    }

    /** An action for the audit log, and the permission that it needs. */
    private record Need(String action, @Nullable Permission permission) {}

    /** Returns one need for each payload, or one for all if they are ordinary commands that the client may submit. */
    private List<Need> needsOf(ClientCaller client, Packet.Append append, @Nullable AccessRole highestRole) {
        Permission highest = onMachine(highestRole, append.machine(), append.target());
        if (highestRole != AccessRole.ADMIN && allows(client, highest)) {
            return List.of(new Need(actionOf(append), highest));
        }
        return append.payloads().stream()
                .map(payload -> needOf(append, payload))
                .toList();
    }

    private Need needOf(Packet.Append append, byte[] payload) {
        AccessRole role = roles.ofCommands(append.machine(), List.of(payload));
        Permission onMachine = onMachine(role, append.machine(), append.target());
        if (onMachine == null || role != AccessRole.ADMIN) {
            return new Need(actionOf(append), onMachine);
        }
        RequestRoles.AdminCommand command = roles.describe(append.machine(), payload);
        if (command == null) {
            return new Need(actionOf(append), null);
        }
        Permission needed = command.needsEverything() ? ADMIN_OF_EVERYTHING : onMachine;
        return new Need(command.action() + " for " + onMachine.resource(), needed);
    }

    /** Decides without auditing or responding. */
    private boolean allows(ClientCaller client, @Nullable Permission needed) {
        return needed != null && access.allows(client.principal(), needed);
    }

    /** Decides on an append, and audits that. Returns false if the client has been sent a denial. */
    private boolean authorizeOrReject(ClientCaller client, Packet.Append append, List<Need> needs) {
        for (Need need : inOrderOfDecision(client, needs)) {
            Optional<String> denial = authorize(client, need.action(), need.permission());
            if (denial.isPresent()) {
                reject(client, append, Rejections.denied(denial.get()), deniedSequence(append, needs, need));
                return false;
            }
        }
        return true;
    }

    /**
     * Puts the unmet needs first, so that no command of a rejected packet is audited as allowed. The packet's ordinary
     * commands share a line, while each admin command gets its own.
     */
    private List<Need> inOrderOfDecision(ClientCaller client, List<Need> needs) {
        if (needs.size() == 1) {
            return needs;
        }
        List<Need> unmet = new ArrayList<>();
        List<Need> met = new ArrayList<>();
        Set<Need> seen = new HashSet<>();
        for (Need need : needs) {
            Permission permission = need.permission();
            boolean isNew = seen.add(need);
            boolean isAdmin = permission != null && permission.role() == AccessRole.ADMIN;
            if (isNew || isAdmin) {
                List<Need> part = allows(client, permission) ? met : unmet;
                part.add(need);
            }
        }
        return Stream.concat(unmet.stream(), met.stream()).toList();
    }

    /**
     * Returns the sequence number of the first denied payload, because a client assumes that those before it may
     * be in the log. Returns {@link #WHOLE_PACKET} if all payloads need the same permission.
     */
    private static long deniedSequence(Packet.Append append, List<Need> needs, Need denied) {
        boolean areAllDenied = needs.stream().allMatch(need -> Objects.equals(need.permission(), denied.permission()));
        return areAllDenied ? WHOLE_PACKET : append.firstSequence() + needs.indexOf(denied);
    }

    /**
     * Handles commands for a state machine that this member lacks. The leader may have it, and its commands may need
     * any role, so only those of an administrator of everything are forwarded.
     */
    private @Nullable Packet admitWithoutCodec(ClientCaller client, Packet.Append append) {
        if (allows(client, ADMIN_OF_EVERYTHING)) {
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
