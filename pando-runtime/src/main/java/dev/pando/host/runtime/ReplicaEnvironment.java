package dev.pando.host.runtime;

import dev.pando.access.AccessControl;
import dev.pando.core.CoreOptions;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.agent.StartChecks;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.env.CoreObserver;
import dev.pando.runtime.env.DiskBudget;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.LoopKind;
import dev.pando.runtime.env.MemoryBudgets;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.runtime.env.ReplicaBudgets;
import dev.pando.runtime.env.ReplicaLogLimiter;
import dev.pando.runtime.env.RollbackCheck;
import dev.pando.storage.Disk;
import dev.pando.storage.host.ReplicaRecord;
import dev.pando.storage.journal.DeferredSync;
import dev.pando.storage.journal.JournaledDisk;
import dev.pando.transport.Transport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The environment of one run of a replica: its host's loops and disk, and its group's channels. Thread-safe. */
final class ReplicaEnvironment implements Environment {
    private static final int FIRST_SEGMENT_BYTES = 64 << 10;

    private final HostResources host;
    private final ReplicaRecord replica;
    private final ClusterId cluster;
    private final boolean isBlocking;
    private final Transport channels;
    private final CoreObserver observer;
    private final ReplicaBudgets budgets;

    /** Null if the replica bypasses the journal. */
    private final @Nullable JournaledDisk journaled;

    /** Fixed once the member takes part in its group, because a later commit proves nothing about an election. */
    private volatile RollbackCheck rollbackCheck;

    private volatile CompletableFuture<?> screened = CompletableFuture.completedFuture(true);

    ReplicaEnvironment(HostResources host, ReplicaRecord replica, ClusterId cluster, boolean hasCustomLog) {
        this.cluster = cluster;
        this.journaled = hasCustomLog ? null : host.journal.diskOf(replica);
        this.rollbackCheck = host.fleet.startChecks().rollbackCheck(replica.group(), cluster);
        this.host = host;
        this.replica = replica;
        this.observer = host.environment.observer(replica.group());
        this.isBlocking = !replica.group().equals(GroupNames.METADATA)
                && Failures.callApplication(() -> host.hostOptions.isBlocking(replica.group()));
        this.budgets = host.budgets.forReplica();
        this.channels = host.mux.channels(replica.group());
    }

    @Override
    public EventLoop loop(LoopKind kind, String name, Consumer<Throwable> onFailure) {
        return host.environment.loop(isBlocking ? kind.inBlockingGroup() : kind, name, onFailure);
    }

    @Override
    public String groupName() {
        return replica.group();
    }

    @Override
    public ClusterId cluster() {
        return cluster;
    }

    @Override
    public RollbackCheck rollbackCheck() {
        return rollbackCheck;
    }

    @Override
    public CompletableFuture<?> screen(List<String> peers) {
        StartChecks checks = host.fleet.startChecks();
        screened = checks.screenReplica(replica.group(), peers)
                .thenRun(() -> rollbackCheck = checks.rollbackCheck(replica.group(), cluster));
        return screened;
    }

    /** Completes when the member no longer waits for {@link #screen}. */
    CompletableFuture<?> screened() {
        return screened;
    }

    @Override
    public AccessControl access(NodeOptions options) {
        return host.access;
    }

    @Override
    public Disk disk() {
        return journaled != null ? journaled : host.directory.replicaDisk();
    }

    @Override
    public @Nullable DeferredSync deferredSync() {
        return journaled;
    }

    @Override
    public boolean quiesces() {
        return true;
    }

    @Override
    public boolean isInFleet() {
        return !host.directory.fleet().id().equals(ClusterId.UNKNOWN);
    }

    /** The metadata group is the source of these addresses, so it cannot learn any from them. */
    @Override
    public Collection<String> fleetHosts() {
        return GroupNames.METADATA.equals(groupName()) ? List.of() : host.fleet.hosts();
    }

    @Override
    public boolean fencesCopies() {
        return !host.fleet.isStandalone();
    }

    @Override
    public Path machineDirectory(Path usual) throws IOException {
        return host.environment.machineDirectory(usual);
    }

    @Override
    public Transport transport() {
        return channels;
    }

    @Override
    public @Nullable ThreadFactory taskThreads() {
        return host.environment.taskThreads();
    }

    @Override
    public CoreOptions bounds() {
        return host.environment.bounds();
    }

    @Override
    public int highestLevel() {
        return host.environment.highestLevel();
    }

    @Override
    public int baseLevel() {
        return host.environment.baseLevel();
    }

    @Override
    public int allowedLevel() {
        return host.fleet.levelOfHosts();
    }

    @Override
    public int unfilledFrom() {
        return host.environment.unfilledFrom();
    }

    @Override
    public int firstSegmentBytes() {
        // The metadata group keeps a spare segment, so that a deletion can be recorded while the disks are full.
        return replica.group().equals(GroupNames.METADATA) ? 0 : FIRST_SEGMENT_BYTES;
    }

    @Override
    public CoreObserver observer() {
        return observer;
    }

    @Override
    public boolean isSilent() {
        return host.environment.isSilent();
    }

    @Override
    public ReplicaLogLimiter logLimiter() {
        return host.log.replicaLimiter();
    }

    @Override
    public long heapBytes() {
        return host.environment.heapBytes();
    }

    @Override
    public ReplicaBudgets budgets() {
        return budgets;
    }

    @Override
    public MemoryBudgets memory() {
        return host.memory;
    }

    @Override
    public DiskBudget diskBudget(Path directory, EventLoop clock) {
        return host.diskBudget;
    }

    @Override
    public long wallClockMs(EventLoop clock) {
        return host.environment.wallClockMs(clock);
    }

    @Override
    public long random() {
        return host.environment.random();
    }

    @Override
    public void close() {
        budgets.close();
        channels.close();
    }
}
