package dev.pando.runtime.statemachine.lifecycle;

import dev.pando.Usage;
import dev.pando.internal.limit.HeapLimit;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.divergence.ResultChecksums;
import dev.pando.runtime.env.HeapMonitor;
import dev.pando.runtime.env.MemoryBudgets;
import dev.pando.runtime.env.ResultBudget;
import dev.pando.runtime.session.ResultCache;
import dev.pando.runtime.snapshot.SnapshotCodec;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.SnapshotStore;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Connects one member's state machines to the {@link MemoryBudgets} that all members of the process share:
 *
 * <ul>
 *   <li>It trims the member's cache of command results to what the {@link ResultBudget} allows.
 *   <li>It makes the state machines keep fewer {@link ResultChecksums} if the process is <em>crowded</em>, that is, has
 *       too many members for each to keep them all.
 *   <li>It reports the size of the state, and the progress of loading it, to the {@link HeapMonitor}.
 * </ul>
 *
 * <p>Runs on the state machine loop.
 */
public final class MachineMemory {
    /** Smaller changes are not reported, so that most batches touch no shared memory. */
    private static final int RESULT_STEP_BYTES = 1 << 10;

    private static final int STATE_STEP_BYTES = 16 << 10;

    private final NodeResources resources;
    private final HostedMachines machines;
    private final MemoryBudgets budgets;

    /** How many members may keep all checksums of their recent commands. */
    private final long maxUncrowdedMembers;

    /** The result cache's account; null before {@link #open} and after {@link #close}. */
    private ResultBudget.@Nullable Account results;

    private long reportedResultBytes;
    private HeapMonitor.Load reported = new HeapMonitor.Load(0, 0, 0);
    private boolean isCrowded;

    /** The content read from the last snapshot that was restored. */
    private long restoredBytes;

    MachineMemory(NodeResources resources, HostedMachines machines) {
        this.resources = resources;
        this.machines = machines;
        this.budgets = resources.environment().memory();
        this.maxUncrowdedMembers =
                HeapLimit.RESULT_CHECKSUMS.bytes(resources.environment().heapBytes()) / ResultChecksums.RECENT_BYTES;
    }

    public void open() {
        results = budgets.cachedResults().open(() -> resources.loops().machines.execute(this::trimResults));
        report(reported);
    }

    public void close() {
        if (results != null) {
            results.close();
            results = null;
        }
        budgets.heap().remove(this);
    }

    ResultCache newResultCache() {
        return new ResultCache(budgets.cachedResults().limitBytes());
    }

    /** Opens a snapshot from which all state machines are restored, and reports the progress of reading it. */
    SnapshotCodec.Input restoreFrom(SnapshotStore.Reader reader) throws IOException {
        SnapshotStore.Snapshot snapshot = reader.snapshot();
        long laterLogBytes =
                logBytes(snapshot.point().index(), resources.store().lastIndex());
        machines.all().forEach(HostedMachine::publishUsage);
        // A state machine that reports no usage may keep its state on disk.
        boolean isOnHeap =
                machines.all().stream().allMatch(machine -> machine.usage().isPresent());
        restoredBytes = 0;
        InputStream counted = new FilterInputStream(SnapshotCodec.stream(reader)) {

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                int count = in.read(target, offset, length);
                restoredBytes += Math.max(0, count);
                // The size is an estimate. At least 1 byte remains, because 0 would mean that loading has ended.
                long unreadBytes = Math.max(1, reader.estimatedContentBytes() - restoredBytes);
                long stateBytes = isOnHeap ? restoredBytes : 0;
                report(new HeapMonitor.Load(stateBytes, restoredBytes, unreadBytes + laterLogBytes));
                return count;
            }
        };
        return new SnapshotCodec.Input(counted, snapshot.point().index());
    }

    /** Called after each batch of entries. */
    public void applied(long index, boolean isReplaying) {
        if (Math.abs(machines.results().bytes() - reportedResultBytes) >= RESULT_STEP_BYTES) {
            trimResults();
        }
        long stateBytes = 0;
        for (HostedMachine<?, ?> machine : machines.all()) {
            Optional<Usage> usage = machine.usage();
            stateBytes += usage.isPresent() ? usage.get().bytes() : 0;
            if (isCrowded) {
                machine.checksums().keepFew();
            }
        }
        boolean wasLoading = reported.remainingBytes() > 0;
        boolean hasSizeChanged = Math.abs(stateBytes - reported.stateBytes()) >= STATE_STEP_BYTES;
        if (isReplaying || wasLoading || hasSizeChanged) {
            long loadedBytes = storedBytesUpTo(index);
            long remainingBytes =
                    isReplaying ? logBytes(index, resources.store().lastIndex()) : 0;
            report(new HeapMonitor.Load(stateBytes, loadedBytes, remainingBytes));
        }
    }

    /** Estimates the size of the snapshot and the entries from which the state at an index is built. */
    private long storedBytesUpTo(long index) {
        SnapshotStore.Snapshot snapshot = resources.store().snapshots().current();
        if (snapshot == null) {
            return logBytes(0, index);
        }
        long snapshotBytes = Math.max(restoredBytes, snapshot.fileBytes());
        return snapshotBytes + logBytes(snapshot.point().index(), index);
    }

    private void trimResults() {
        if (results != null) {
            reportedResultBytes = results.update(machines.results().bytes());
            machines.results().trimTo(reportedResultBytes);
            isCrowded = budgets.heap().members() > maxUncrowdedMembers;
        }
    }

    /** Estimates the stored size of a range of entries from the log's average. */
    private long logBytes(long afterIndex, long lastIndex) {
        LogStore store = resources.store();
        long bytesPerEntry = store.logBytes() / Math.max(1, store.lastIndex() - store.baseIndex());
        long entries = Math.max(0, lastIndex - afterIndex);
        return bytesPerEntry * entries;
    }

    private void report(HeapMonitor.Load load) {
        reported = load;
        if (results == null) {
            return; // an update would register a closed member with the monitor again
        }
        String warning = budgets.heap().update(this, load);
        if (warning != null) {
            resources.log().warn(warning);
        }
    }
}
