package dev.pando.testkit.workload;

import dev.pando.Appended;
import dev.pando.Consistency;
import dev.pando.client.ThreadlessClient;
import dev.pando.core.entry.LogEntry;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.oracle.CommittedWrite;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** A {@link Store} in which state machines consume the Raft log and the library compacts it. */
public final class StateMachineStore implements Store {
    private final boolean readsByLease;
    private final boolean readsConcurrently;
    private final SeededRandom random;
    private final LongUnaryOperator termAt;
    private final Consumer<Violation> onViolation;

    /** The number of state machines that have not yet returned their state. */
    private int unanswered;

    /** The first state returned. All state machines must return the same. */
    private KeyValueMachine.@Nullable State state;

    /**
     * Creates the store.
     *
     * @param termAt returns the term of a committed entry
     */
    public StateMachineStore(
            World world, Plan.Workload plan, LongUnaryOperator termAt, Consumer<Violation> onViolation) {
        this.readsByLease = plan.readsByLease();
        this.readsConcurrently = plan.hasFiles();
        this.random = world.newRandom("consistency");
        this.termAt = termAt;
        this.onViolation = onViolation;
    }

    @Override
    public void started(SimulatedMachine machine, LocalMember member, Executor executor) {}

    @Override
    public void ended(SimulatedMachine machine) {}

    @Override
    public CompletableFuture<Appended> write(LocalMember member, byte[] payload) {
        return where(member.machine(KeyValueMachine.TYPE).submitAsync(payload));
    }

    @Override
    public CompletableFuture<Appended> write(ThreadlessClient client, byte[] payload) {
        return where(client.submit(KeyValueMachine.TYPE, payload));
    }

    private CompletableFuture<Appended> where(CompletableFuture<KeyValueMachine.Answer> answer) {
        return answer.thenApply(done -> new Appended(done.index(), termAt.applyAsLong(done.index())));
    }

    @Override
    public CompletableFuture<Long> read(SimulatedMachine machine, LocalMember member, int key) {
        var handle = member.machine(KeyValueMachine.TYPE);
        return (readsConcurrently ? handle.queries(FileMachine.queryTypeOf(KeyValueMachine.TYPE)) : handle)
                .readAsync(KeyValueMachine.query(key), consistency())
                .thenApply(KeyValueMachine.Answer::value);
    }

    @Override
    public boolean areReadRemotely() {
        return true;
    }

    @Override
    public CompletableFuture<Long> read(ThreadlessClient client, int key) {
        return client.read(KeyValueMachine.TYPE, KeyValueMachine.query(key), consistency())
                .thenApply(KeyValueMachine.Answer::value);
    }

    private Consistency consistency() {
        return readsByLease && random.happens(700) ? Consistency.LEASE : Consistency.LINEARIZABLE;
    }

    @Override
    public boolean isAt(SimulatedMachine machine, long index) {
        return machine.hasApplied(index);
    }

    @Override
    public void checkIsSame(SimulatedMachine machine, List<LogEntry> committed) {
        LocalMember member = machine.member();
        if (member != null) {
            checkIsSame(machine, member, committed);
        }
    }

    public void checkIsSame(SimulatedMachine machine, LocalMember member, List<LogEntry> committed) {
        CompletableFuture<KeyValueMachine.Answer> everything = member.machine(KeyValueMachine.TYPE)
                .readAsync(KeyValueMachine.query(KeyValueMachine.EVERYTHING), Consistency.LOCAL);
        unanswered++;
        CompletableFuture<?> unused = everything.thenAccept(answer -> {
            unanswered--;
            check(machine, answer.state(), committed);
        });
    }

    private void check(SimulatedMachine machine, KeyValueMachine.State found, List<LogEntry> committed) {
        List<KeyValueMachine.Command> expected = new ArrayList<>();
        for (LogEntry entry : committed) {
            if (tookEffect(entry)) {
                expected.add(new KeyValueMachine.Command(entry.index(), ByteBuffer.wrap(entry.payload())));
            }
        }
        if (!found.commands().equals(expected)) {
            onViolation.accept(
                    new Violation("SameState", machine + " applied commands that differ from the committed ones"));
        }
        KeyValueMachine.State first = state;
        if (first == null) {
            state = found;
        } else if (!first.equals(found)) {
            onViolation.accept(
                    new Violation("SameState", machine + " saw different times or random numbers than another member"));
        }
    }

    private static boolean tookEffect(LogEntry entry) {
        if (entry.machine() != KeyValueMachine.TYPE.id()) {
            return false;
        }
        Payload payload = Payload.decode(entry.payload());
        return !KeyValueMachine.isRefused(payload) && !KeyValueMachine.isPoison(payload);
    }

    @Override
    public List<CommittedWrite> writes(List<LogEntry> committed) {
        if (unanswered > 0) {
            throw new Violation("SameState", unanswered + " state machines did not return their state");
        }
        return KeyValues.writes(
                committed.stream().filter(StateMachineStore::tookEffect).toList());
    }
}
