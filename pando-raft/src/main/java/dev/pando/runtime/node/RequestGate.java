package dev.pando.runtime.node;

import dev.pando.AccessRole;
import dev.pando.access.AccessControl;
import dev.pando.access.Permission;
import dev.pando.access.Policy;
import dev.pando.internal.command.Placeholders;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.Rejections;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks each request of a remote client against {@link ClientRules} and the access policy, before the member serves or
 * forwards it. A denial never reaches the Raft core, so it wakes no quiescent group. Runs on the node's loop.
 */
final class RequestGate {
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
            return isOnlyForSession ? admitForSession(client, append) : admitPayloads(client, append);
        }
        if (!access.isEnabled() && rule.role() != AccessRole.ADMIN) {
            return packet;
        }
        if (client.isProbe() && packet instanceof Packet.Status) {
            return packet;
        }
        String denial = isPing(packet) ? checkPing(client) : check(client, packet, permissionFor(packet));
        if (denial == null) {
            return packet;
        }
        if (packet instanceof Packet.CloseSession close) {
            send(client, new Packet.AppendRefused(close.session(), 0, client.denial(denial), 0));
        } else {
            send(client, new Packet.Refused(rule.requestId().applyAsLong(packet), client.denial(denial)));
        }
        return null;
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
        return (packet instanceof Packet.Status status && status.requestId() == 0)
                || (packet instanceof Packet.ReadIndex read && read.requestId() == 0);
    }

    /** Every client pings by itself, so auditing its pings would hide the denials that matter. */
    private @Nullable String checkPing(ClientCaller client) {
        return maySeeStatus(client) ? null : "Access denied: the caller lacks the role 'monitor'.";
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

    private @Nullable String check(ClientCaller client, Packet packet, @Nullable Permission needed) {
        String action = ruleOf(packet).action().apply(packet);
        if (packet instanceof Packet.Leave) {
            action += ": member " + node.self();
        }
        if (needed != null) {
            return access.check(client.caller(), action, needed);
        }
        Policy policy = access.policy();
        if (client.principal().isMember() || (policy != null && !policy.isEnforced())) {
            return access.check(client.caller(), action, Permission.onWholeGroup(AccessRole.ADMIN, group));
        }
        access.audit().rejected(client.caller(), action, "The state machine's codec could not state the role.");
        return "Access denied: the state machine's codec could not state the role that the request needs. Use the same"
                + " codec in the client and the members, and check the member's log.";
    }

    /** Renewals and placeholders need the same role as opening the session. */
    private @Nullable Packet admitForSession(ClientCaller client, Packet.Append append) {
        Permission needed = Permission.onAnyMachine(AccessRole.READ, group);
        String denial = access.check(client.caller(), "continue session", needed);
        if (denial == null) {
            return append;
        }
        // A client responds to DENIED with a placeholder, and to INVALID by giving up the session.
        reject(client, append, append.payloads().isEmpty() ? client.denial(denial) : Rejections.invalid(denial), 0);
        return null;
    }

    /** Admits all payloads or none, because a client relies on at most one rejection for each packet. */
    private @Nullable Packet admitPayloads(ClientCaller client, Packet.Append append) {
        AccessRole role = roles.ofCommands(append.machine(), append.payloads());
        if (!access.isEnabled() && role != AccessRole.ADMIN) {
            return append;
        }
        boolean isAllowed =
                holds(client, append, role) ? checkPayloads(client, append, role) : checkInOrder(client, append);
        if (!isAllowed) {
            return null;
        }
        return roles.canJudge(append) ? append : admitWithoutCodec(client, append);
    }

    private boolean holds(ClientCaller client, Packet.Append append, @Nullable AccessRole role) {
        Permission needed = onMachine(role, append.machine(), append.target());
        return needed != null && access.allows(client.principal(), needed);
    }

    /** Rejects the first denied payload, because an older client assumes that those before it may be in the log. */
    private boolean checkInOrder(ClientCaller client, Packet.Append append) {
        for (byte[] payload : append.payloads()) {
            AccessRole role = roles.ofCommands(append.machine(), List.of(payload));
            if (holds(client, append, role)) {
                continue;
            }
            boolean isAllowed = checkPayloads(client, append, role);
            if (!isAllowed) {
                return false;
            }
        }
        return checkPayloads(client, append, roles.ofCommands(append.machine(), append.payloads()));
    }

    /** Decides on the payloads that need a role, and audits that. Returns false if the client has been sent a denial. */
    private boolean checkPayloads(ClientCaller client, Packet.Append append, @Nullable AccessRole role) {
        String denial = check(client, append, onMachine(role, append.machine(), append.target()));
        if (denial != null) {
            reject(client, append, client.denial(denial), deniedSequence(append, role));
        }
        return denial == null;
    }

    /** Returns the sequence number of the first payload that needs the role, or 0 if all payloads need it. */
    private long deniedSequence(Packet.Append append, @Nullable AccessRole role) {
        List<Boolean> needsRole = append.payloads().stream()
                .map(payload -> roles.ofCommands(append.machine(), List.of(payload)) == role)
                .toList();
        return needsRole.contains(false) ? append.firstSequence() + Math.max(0, needsRole.indexOf(true)) : 0;
    }

    /** The leader may have a state machine that this member lacks, and its commands may need any role. */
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
        reject(client, append, new Packet.Refusal(code, null, why), 0);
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
