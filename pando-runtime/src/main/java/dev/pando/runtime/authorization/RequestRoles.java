package dev.pando.runtime.authorization;

import dev.pando.AccessRole;
import dev.pando.Authorizer;
import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.internal.Failures;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.call.MachineCall;
import dev.pando.internal.format.MachineIds;
import dev.pando.internal.service.LevelAwareCodec;
import dev.pando.runtime.catalog.CommandValidator;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * A command usually needs the access role {@code WRITE}, and a query {@code READ}, but a state machine's codec may
 * require another. This class finds the state machine that would run a client's request, and asks its codec for the
 * role, on behalf of {@link RequestGate}. A state machine is <em>listed</em> if the cluster's configuration has it,
 * even if this member has not registered it. Runs on the node's loop.
 */
public final class RequestRoles {
    /** The id in an append of raw entries, which are for no state machine. */
    private static final int RAW_LOG = 0;

    private final MachineRegistry registry;
    private final CommandValidator validator;
    private final CallTracker calls;
    private final MemberLogger log;
    private long failureCount;

    public RequestRoles(MachineRegistry registry, CommandValidator validator, CallTracker calls, MemberLogger log) {
        this.registry = registry;
        this.validator = validator;
        this.calls = calls;
        this.log = log;
    }

    /**
     * Returns the name of the state machine on which the caller needs its role, or {@link Authorizer#ALL}. The id
     * decides which state machine runs the request, so the name that the client states counts only for an unknown id.
     */
    String nameOf(int machine, Packet.@Nullable MachineRef target) {
        if (machine == RAW_LOG) {
            return Authorizer.ALL;
        }
        MachineType<?, ?> type = registry.type(machine);
        String name = type == null ? validator.listedName(machine) : type.name();
        if (name != null) {
            return name;
        }
        if (target != null && MachineIds.of(target.name()) == machine) {
            return target.name();
        }
        return Authorizer.ALL;
    }

    /**
     * Returns whether this member can tell which role the commands need. It cannot if the leader may run them on a
     * state machine that this member lacks, including one with the same id and another name.
     */
    boolean canJudge(Packet.Append append) {
        MachineType<?, ?> type = registry.type(append.machine());
        if (type == null) {
            return append.machine() == RAW_LOG || validator.isRetired(append.machine());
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
        return highestRole(machine, commands, AccessRole.WRITE);
    }

    /** Returns null if the codec fails. Only the codec of a service knows the roles of typed queries. */
    @Nullable AccessRole ofQuery(Packet.Query query) {
        MachineType<?, ?> type = registry.type(query.machine());
        return query.isTyped() && (type == null || !(type.commands() instanceof LevelAwareCodec))
                ? AccessRole.READ
                : highestRole(query.machine(), List.of(query.query()), AccessRole.READ);
    }

    private @Nullable AccessRole highestRole(int machine, List<byte[]> requests, AccessRole defaultRole) {
        MachineType<?, ?> type = machine == RAW_LOG ? null : registry.type(machine);
        if (type == null) {
            return defaultRole;
        }
        calls.enter(type.name(), MachineCall.REQUIRED_ROLE);
        try {
            AccessRole highest = AccessRole.READ;
            for (int i = 0; i < requests.size(); i++) {
                AccessRole role = type.commands().requiredRole(requests.get(i), defaultRole);
                highest = role.includes(highest) ? role : highest;
            }
            return highest;
        } catch (Throwable e) { // the call changes no state, so even an Error fails only this request
            reportFailure("requiredRole()", type, e);
            return null;
        } finally {
            calls.exit();
        }
    }

    /** What a codec states about a command that needs the role {@code ADMIN}. */
    record AdminCommand(String action, boolean needsEverything) {}

    /** Describes a command for which {@link #ofCommands} has returned {@code ADMIN}; null if the codec fails. */
    @Nullable AdminCommand describe(int machine, byte[] command) {
        MachineType<?, ?> type = Objects.requireNonNull(registry.type(machine));
        calls.enter(type.name(), MachineCall.DESCRIBE_ADMIN_COMMAND);
        try {
            Codec<?> codec = type.commands();
            return new AdminCommand(codec.auditAction(command), codec.requiresAdminOfEverything(command));
        } catch (Throwable e) { // the calls change no state, so even an Error fails only this request
            reportFailure("auditAction() or requiresAdminOfEverything()", type, e);
            return null;
        } finally {
            calls.exit();
        }
    }

    private void reportFailure(String method, MachineType<?, ?> type, Throwable failure) {
        failureCount++;
        boolean isPowerOfTwo = Long.bitCount(failureCount) == 1;
        if (isPowerOfTwo) { // callers can repeat the failure, so the interval between warnings doubles
            log.log(Level.WARN, Failures.contained(failure), "{} of state {} failed.", method, type);
        }
    }
}
