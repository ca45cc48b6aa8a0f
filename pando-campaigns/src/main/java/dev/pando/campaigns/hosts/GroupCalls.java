package dev.pando.campaigns.hosts;

import dev.pando.Appended;
import dev.pando.MachineHaltedException;
import dev.pando.RaftException;
import dev.pando.client.ThreadlessClient;
import dev.pando.core.entry.LogEntry;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.oracle.History;
import dev.pando.testkit.oracle.Operation;
import dev.pando.testkit.oracle.Result;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.workload.Clients;
import dev.pando.testkit.workload.HealthyOperations;
import dev.pando.testkit.workload.KeyValueMachine;
import dev.pando.testkit.workload.Payload;
import dev.pando.testkit.workload.StateMachineStore;
import dev.pando.testkit.world.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Reads and writes the keys of one cluster on simulated hosts, and checks the history of those calls. */
final class GroupCalls {
    private final World world;
    private final GroupHistory group;
    private final StateMachineStore store;
    private final History history = new History();

    /** The number that the history uses for the session of each member or client. */
    private final Map<Object, Integer> sessions = new HashMap<>();

    GroupCalls(World world, GroupHistory group, Plan.Workload plan) {
        this.world = world;
        this.group = group;
        this.store = new StateMachineStore(world, plan, index -> entry(index).term(), group::violated);
    }

    private LogEntry entry(long index) {
        return group.history().committed().get((int) index - 1);
    }

    GroupHistory group() {
        return group;
    }

    CompletableFuture<?> write(LocalMember member, Payload payload, int bytes) {
        return written(invoke(member, write(payload)), store.write(member, payload.encode(bytes)));
    }

    CompletableFuture<?> write(ThreadlessClient client, Payload payload, int bytes) {
        return written(invoke(client, write(payload)), store.write(client, payload.encode(bytes)));
    }

    CompletableFuture<?> read(SimulatedHost host, LocalMember member, int key) {
        long call = invoke(member, new Operation.Read(Payload.name(key)));
        return recorded(call, store.read(host.machine(), member, key), Result.Found::new);
    }

    CompletableFuture<?> read(ThreadlessClient client, int key) {
        long call = invoke(client, new Operation.Read(Payload.name(key)));
        return recorded(call, store.read(client, key), Result.Found::new);
    }

    private static Operation write(Payload payload) {
        return new Operation.Write(Payload.name(payload.key()), payload.value());
    }

    private long invoke(Object caller, Operation operation) {
        sessions.putIfAbsent(caller, sessions.size());
        return history.invoke(sessions.getOrDefault(caller, -1), operation, world.nowNanos());
    }

    private CompletableFuture<?> written(long call, CompletableFuture<Appended> append) {
        return recorded(call, append, where -> new Result.Written(where.index(), where.term()));
    }

    private <T> CompletableFuture<?> recorded(long call, CompletableFuture<T> outcome, Function<T, Result> result) {
        return outcome.whenComplete((value, failure) -> {
            Throwable cause = failure == null ? null : HealthyOperations.causeOf(failure);
            if (cause == null) {
                history.completed(call, world.nowNanos(), result.apply(value));
            } else if (!(cause instanceof RaftException known)) {
                group.violated(new Violation("TypedErrors", "a caller got the untyped exception " + cause, cause));
            } else if (cause instanceof MachineHaltedException halted && !isPoison(halted.index())) {
                group.violated(new Violation("FailuresStayLocal", "a call failed without poison: " + cause, cause));
            } else if (!known.mayHaveTakenEffect()
                    || history.call(call).operation().isReadOnly()) {
                history.failed(call);
            }
        });
    }

    /** Returns whether the committed entry at an index is a command on which the state machine throws. */
    boolean isPoison(long index) {
        return index >= 1
                && index <= group.history().committedIndex()
                && entry(index).machine() == KeyValueMachine.TYPE.id()
                && KeyValueMachine.isPoison(Payload.decode(entry(index).payload()));
    }

    long completed() {
        return history.completedCalls();
    }

    /** Asks a member for its state, which must be that of the committed log. {@link #verify} needs the response. */
    void checkIsSame(SimulatedHost host, LocalMember member) {
        store.checkIsSame(host.machine(), member, List.copyOf(group.history().committed()));
    }

    void verify() {
        try {
            Clients.verify(store.writes(group.history().committed()), history);
        } catch (Violation violation) {
            group.violated(violation);
        }
    }
}
