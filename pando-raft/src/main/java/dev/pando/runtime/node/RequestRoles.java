package dev.pando.runtime.node;

import dev.pando.AccessRole;
import dev.pando.Authorizer;
import dev.pando.MachineType;
import dev.pando.internal.Failures;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.call.MachineCall;
import dev.pando.internal.format.MachineIds;
import dev.pando.runtime.catalog.CommandValidator;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.transport.Packet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** Finds the state machine that would run a client's request, and asks its codec for the role. Runs on the node's loop. */
final class RequestRoles {
    private final MachineRegistry registry;
    private final CommandValidator validator;
    private final CallTracker calls;
    private final MemberLogger log;
    private long failureCount;

    RequestRoles(MachineRegistry registry, CommandValidator validator, CallTracker calls, MemberLogger log) {
        this.registry = registry;
        this.validator = validator;
        this.calls = calls;
        this.log = log;
    }

    /** Returns the name to authorize. The id selects the state machine, so a stated name counts only for an unknown id. */
    String nameOf(int machine, Packet.@Nullable MachineRef target) {
        if (machine == 0) {
            return Authorizer.ALL;
        }
        MachineType<?, ?> type = registry.type(machine);
        String name = type == null ? validator.listedName(machine) : type.name();
        if (name != null) {
            return name;
        }
        return target != null && MachineIds.of(target.name()) == machine ? target.name() : Authorizer.ALL;
    }

    /** Returns whether the leader could run the commands only on a state machine whose codec this member has. */
    boolean canJudge(Packet.Append append) {
        MachineType<?, ?> type = registry.type(append.machine());
        if (type == null) {
            return append.machine() == 0 || validator.isRetired(append.machine());
        }
        String listed = validator.listedName(append.machine());
        if (listed != null) {
            return listed.equals(type.name());
        }
        Packet.MachineRef target = append.target();
        return target == null || target.name().equals(type.name());
    }

    boolean isListed(int machine) {
        return validator.listedName(machine) != null;
    }

    /** Returns the highest role that one of the commands needs; null if the codec fails for one. */
    @Nullable AccessRole ofCommands(int machine, List<byte[]> commands) {
        return ask(machine, commands, AccessRole.WRITE);
    }

    /** Returns null if the codec fails. */
    @Nullable AccessRole ofQuery(Packet.Query query) {
        return query.isTyped() ? AccessRole.READ : ask(query.machine(), List.of(query.query()), AccessRole.READ);
    }

    private @Nullable AccessRole ask(int machine, List<byte[]> requests, AccessRole usual) {
        MachineType<?, ?> type = machine == 0 ? null : registry.type(machine);
        if (type == null) {
            return usual;
        }
        calls.enter(type.name(), MachineCall.REQUIRED_ROLE);
        try {
            AccessRole highest = AccessRole.READ;
            for (int i = 0; i < requests.size(); i++) {
                AccessRole role = type.commands().requiredRole(requests.get(i), usual);
                highest = role.includes(highest) ? role : highest;
            }
            return highest;
        } catch (Throwable e) { // the call changes no state, so even an Error fails only this request
            failureCount++;
            if (Long.bitCount(failureCount) == 1) { // callers can repeat the failure, so the interval doubles
                log.log(Level.WARN, Failures.contained(e), "requiredRole() of state {} failed.", type);
            }
            return null;
        } finally {
            calls.exit();
        }
    }
}
