package dev.pando.testkit.machine;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.evolution.CatalogHistory;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.cluster.Cluster;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.workload.Load;
import dev.pando.testkit.workload.MemberCalls;
import dev.pando.testkit.world.Dates;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A workload that submits an application's commands to its state machine, on members that take snapshots often. */
final class MachineLoad<C, R> implements Load {
    private static final int SEGMENT_BYTES = 8 << 10;

    private final Subject<C, R> subject;
    private final MachineType<byte[], byte[]> type;
    private final ClusterHistory history;
    private final Replicas<C, R> replicas;
    private final MemberCalls calls;
    private final SeededRandom commands;
    private final SeededRandom queries;
    private final Dates dates;
    private final int entriesPerSnapshot;
    private final int maxCommandBytes = Raft.options().maxEntryBytes();
    private long completed;

    MachineLoad(
            Subject<C, R> subject,
            World world,
            Cluster cluster,
            ClusterHistory history,
            Plan.Workload plan,
            int maxCommands,
            Consumer<Violation> onViolation) {
        this.subject = subject;
        this.type = new MachineType<>(
                subject.type().name(),
                Codec.bytes(),
                Codec.bytes(),
                subject.type().kind(),
                subject.type().version());
        this.history = history;
        this.replicas = new Replicas<>(subject, onViolation);
        this.calls = new MemberCalls(world, cluster, plan, maxCommands, world.newRandom("callers"), this::submit);
        this.commands = world.newRandom("commands");
        this.queries = world.newRandom("queries");
        this.entriesPerSnapshot = world.newRandom("snapshot interval").nextInt(10, 80);
        this.dates = new Dates(world);
        world.silenceMembers();
        if (subject.isTransactional()) {
            cluster.disableOlderVersion();
        }
    }

    Effects effects() {
        return replicas.effects();
    }

    /** Returns the state machine's committed entries that its instances apply, each with a new query. */
    List<Step> steps() {
        CatalogHistory catalogs = new CatalogHistory();
        for (LogEntry entry : history.committed()) {
            if (entry.kind() == EntryKind.CONFIG) {
                catalogs.add(entry.index(), Configuration.decode(entry.payload()));
            }
        }
        return history.committed().stream()
                .filter(entry -> entry.machine() == type.id() && entry.index() <= replicas.lastIndex())
                .map(entry -> new Step(
                        entry,
                        entry.kind() == EntryKind.DATA ? entry.payload() : null,
                        subject.queries().next(queries),
                        catalogs,
                        catalogs.versionAt(entry.machine(), entry.index())))
                .toList();
    }

    /** Small segments let compaction delete entries, so that lagging members need a snapshot. */
    @Override
    public RaftOptions options(SimulatedMachine machine, RaftOptions base) {
        dates.adjust(machine);
        return base.machine(type, () -> replicas.create(machine.toString()))
                .compaction(situation -> situation.entries() >= entriesPerSnapshot)
                .segmentBytes(SEGMENT_BYTES);
    }

    private CompletableFuture<?> submit(LocalMember member) {
        byte[] command = subject.nextCommand(commands);
        if (command.length > maxCommandBytes) {
            throw Check.GENERATOR.violation("The command generator returned a command of " + command.length
                    + " bytes, but the limit is " + maxCommandBytes + ".");
        }
        CompletableFuture<byte[]> result = member.machine(type).submitAsync(command);
        result.whenComplete((bytes, failure) -> completed += failure == null ? 1 : 0);
        return result;
    }

    @Override
    public void memberEnded(SimulatedMachine machine) {
        replicas.closeAllOn(machine.toString());
    }

    @Override
    public void begin(List<String> addresses) {
        calls.begin();
    }

    @Override
    public void stop() {
        calls.stop();
        replicas.endAt(history.committedIndex());
    }

    @Override
    public int open() {
        return calls.open();
    }

    @Override
    public long completed() {
        return completed;
    }

    @Override
    public List<CompletableFuture<?>> probes(List<SimulatedMachine> machines) {
        return calls.callEach(machines);
    }
}
