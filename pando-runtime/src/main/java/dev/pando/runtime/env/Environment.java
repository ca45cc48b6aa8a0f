package dev.pando.runtime.env;

import dev.pando.access.AccessControl;
import dev.pando.core.CoreOptions;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.loop.EventLoop;
import dev.pando.storage.Disk;
import dev.pando.storage.journal.DeferredSync;
import dev.pando.storage.journal.JournalEvent;
import dev.pando.storage.journal.JournalOptions;
import dev.pando.storage.store.LogOptions;
import dev.pando.transport.Transport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A member's access to the outside world: threads, disk, network and randomness. The simulator supplies an
 * implementation that derives all of them from a seed.
 */
public interface Environment extends AutoCloseable {

    /**
     * Creates an event loop.
     *
     * @param name used in thread names and messages
     * @param onFailure receives any exception that a task throws; the loop continues
     */
    EventLoop loop(LoopKind kind, String name, Consumer<Throwable> onFailure);

    /** The name of the member's group on a host; null for a member with a port of its own. */
    default @Nullable String groupName() {
        return null;
    }

    /** Returns the only cluster that a new member may start or join; {@link ClusterId#UNKNOWN} for any. */
    default ClusterId cluster() {
        return ClusterId.UNKNOWN;
    }

    /** Returns what the member's host knew to be committed before the member began to take part in its group. */
    default RollbackCheck rollbackCheck() {
        return RollbackCheck.NONE;
    }

    /** Lets the host ask a resuming member's peers whether the data is outdated. Completes normally, on any thread. */
    default CompletableFuture<?> screen(List<String> peers) {
        return CompletableFuture.completedFuture(true);
    }

    /** Returns the id for a cluster that this member starts. */
    default ClusterId newCluster() {
        return cluster().equals(ClusterId.UNKNOWN) ? new ClusterId(random(), random()) : cluster();
    }

    /** Returns the access control for a member or host that is starting. A host's replicas share the host's. */
    default AccessControl access(NodeOptions options) {
        return AccessLifecycle.open(options, this);
    }

    Disk disk();

    /**
     * Returns a real directory for the files of a member's state machines, which do not go through {@link #disk}. The
     * member creates, empties and deletes it. Called only for a member that needs one.
     *
     * @param usual the place for it in the data directory
     */
    default Path machineDirectory(Path usual) throws IOException {
        return usual;
    }

    /** Lets the log's writes share fsyncs with other members on the disk; null if each write syncs by itself. */
    default @Nullable DeferredSync deferredSync() {
        return null;
    }

    /** For a host; see {@link JournalOptions#maxFileBytes}. A replay holds both files' records in memory. */
    default long journalFileBytes() {
        return Math.min(JournalOptions.MAX_FILE_BYTES, Math.max(1 << 20, heapBytes() / 16));
    }

    /** Whether other programs can change the disk, so that a member must check its data directory periodically. */
    default boolean watchesDataDirectory() {
        return false;
    }

    /** Whether an idle member stops ticking. Only a host's replica can: its connections report the peers' health. */
    default boolean quiesces() {
        return false;
    }

    /** Whether the member's host fences its whole directory if that is a copy, so that a replica need not record it. */
    default boolean fencesCopies() {
        return false;
    }

    /** Whether the member's host belongs to a fleet. */
    default boolean isInFleet() {
        return false;
    }

    /** Returns the addresses of the hosts to which the member's peers may have moved. May change over time. */
    default Collection<String> fleetHosts() {
        return List.of();
    }

    Transport transport();

    /** Whether a member at this address uses the loopback interface. False for simulated members and replicas. */
    default boolean isLoopback(String address) {
        return false;
    }

    /** The Raft core's limits. The tick length and the election timeout come from the member's options instead. */
    default CoreOptions bounds() {
        return CoreOptions.DEFAULT;
    }

    /** The highest protocol level that the member supports. */
    default int highestLevel() {
        return ProtocolLevel.HIGHEST;
    }

    /**
     * The protocol level that every cluster reaches by itself. The simulator lowers it to write the logs of
     * earlier releases, and raises it to exercise upgrades.
     */
    default int baseLevel() {
        return ProtocolLevel.BASELINE;
    }

    /** Limits the protocol level to which an application's state machines raise the cluster. May change over time. */
    default int allowedLevel() {
        return ProtocolLevel.HIGHEST;
    }

    /** See {@link LogOptions#unfilledFrom}. */
    default int unfilledFrom() {
        return LogOptions.UNFILLED_FROM;
    }

    /** See {@link LogOptions#firstSegmentBytes}. */
    default int firstSegmentBytes() {
        return 0;
    }

    default CoreObserver observer() {
        return CoreObserver.NONE;
    }

    /** Returns the observer for a host's replica of a group. Called at each start of the replica. */
    default CoreObserver observer(String group) {
        return CoreObserver.NONE;
    }

    /** Observes a host's journal; see {@link JournalOptions#events}. */
    default void observe(JournalEvent event) {}

    /** Creates the thread of the JVM's failover rehearsal; null if this member starts none. */
    default @Nullable ThreadFactory rehearsalThreads() {
        return null;
    }

    /** Creates the threads of the application's leader tasks; null if the member is simulated. */
    default @Nullable ThreadFactory taskThreads() {
        return null;
    }

    /** Fails the start of the member or host because of an error that nothing else handles. Ignored after the start. */
    default void failStart(Throwable error) {}

    /** Whether the member is simulated, and so emits neither log lines nor Flight Recorder events. */
    default boolean isSilent() {
        return false;
    }

    /** Limits the messages of all replicas of a host; null for a member with a port of its own. */
    default @Nullable ReplicaLogLimiter logLimiter() {
        return null;
    }

    /** The process's maximum heap size. */
    default long heapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    /** Returns the budgets of the process. Called once for each host or member. */
    default MemoryBudgets memory() {
        return new MemoryBudgets(heapBytes());
    }

    /** The member's shares of the budgets of its process. Always the same instance. */
    default ReplicaBudgets budgets() {
        return ReplicaBudgets.UNSHARED;
    }

    /** Returns the budget for the log in a data directory. A host's replicas share one. */
    default DiskBudget diskBudget(Path directory, EventLoop clock) {
        return new DiskBudget(disk(), directory, clock::nanoTime);
    }

    /**
     * Returns the time since the epoch, on which no decision of Raft depends. By default it is derived from a loop's
     * virtual time.
     */
    default long wallClockMs(EventLoop clock) {
        return clock.nanoTime() / 1_000_000;
    }

    /** Returns 64 random bits that are good enough for ids. Never 0. */
    long random();

    /** Releases this environment's resources, except its loops, which their owners close. */
    @Override
    void close();
}
