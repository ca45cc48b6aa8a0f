package dev.pando.testkit.workload;

import dev.pando.Appended;
import dev.pando.client.ThreadlessClient;
import dev.pando.core.entry.LogEntry;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.oracle.CommittedWrite;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** A {@link Store} in which an application on each simulated host subscribes to the Raft log and compacts it. */
final class RawLogStore implements Store {
    private final World world;
    private final Plan.Workload plan;
    private final SituationCounter reached;

    /** The application in each machine's current process. */
    private final Map<SimulatedMachine, KeyValues> programs = new LinkedHashMap<>();

    RawLogStore(World world, Plan.Workload plan, SituationCounter reached) {
        this.world = world;
        this.plan = plan;
        this.reached = reached;
    }

    @Override
    public void started(SimulatedMachine machine, LocalMember member, Executor executor) {
        programs.put(
                machine,
                new KeyValues(
                        member,
                        executor,
                        world.newRandom("compaction " + machine + " " + machine.processes()),
                        plan.compactEvery(),
                        reached));
    }

    @Override
    public void ended(SimulatedMachine machine) {
        programs.remove(machine);
    }

    @Override
    public CompletableFuture<Appended> write(LocalMember member, byte[] payload) {
        return member.log().appendAsync(payload);
    }

    /** Takes a read barrier, waits until it is applied locally, and then reads the machine's own map. */
    @Override
    public CompletableFuture<Long> read(SimulatedMachine machine, LocalMember member, int key) {
        KeyValues program = Objects.requireNonNull(programs.get(machine));
        return member.sync()
                .barrierAsync()
                .thenCompose(index -> member.sync().awaitAsync(index))
                .thenApply(done -> program.value(key));
    }

    @Override
    public CompletableFuture<Appended> write(ThreadlessClient client, byte[] payload) {
        return client.append(payload);
    }

    @Override
    public boolean areReadRemotely() {
        return false;
    }

    @Override
    public CompletableFuture<Long> read(ThreadlessClient client, int key) {
        throw new UnsupportedOperationException(
                "Remote clients cannot read the state that an application builds from the raw log.");
    }

    @Override
    public boolean isAt(SimulatedMachine machine, long index) {
        KeyValues program = programs.get(machine);
        return program != null && program.entries().size() == index;
    }

    @Override
    public void checkIsSame(SimulatedMachine machine, List<LogEntry> committed) {
        KeyValues program = programs.get(machine);
        EntryList.checkIsSame(machine, program == null ? List.of() : program.entries(), committed);
    }

    @Override
    public List<CommittedWrite> writes(List<LogEntry> committed) {
        return KeyValues.writes(committed);
    }
}
