package dev.pando.runtime.statemachine;

import dev.pando.Usage;
import dev.pando.internal.limit.HeapLimit;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.divergence.ResultChecksums;
import dev.pando.runtime.env.HeapMonitor;
import dev.pando.runtime.env.MemoryBudgets;
import dev.pando.runtime.env.ResultBudget;
import dev.pando.runtime.session.ResultCache;
import dev.pando.runtime.snapshot.SnapshotCodec;
import dev.pando.storage.LogStore;
import dev.pando.storage.SnapshotStore;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a member's cached results and result checksums within the budgets of its process, and reports the size of its
 * state to the {@link HeapMonitor}. Runs on the state machine loop.
 */
final class MachineMemory {
    /** Smaller changes are not reported, so that most batches touch no shared memory. */
    private static final int RESULT_STEP_BYTES = 1 << 10;

    private static final int STATE_STEP_BYTES = 16 << 10;

    private final NodeResources resources;
    private final HostedMachines machines;
    private final MemoryBudgets budgets;

    /** How many members may keep all checksums of their recent commands. */
    private final long maxUncrowdedMembers;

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

    void open() {
        results = budgets.cachedResults().open(() -> resources.loops().machines.execute(this::trimResults));
        report(reported);
    }

    void close() {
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
        long laterBytes = logBytes(snapshot.point().index(), resources.store().lastIndex());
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
                long remainingBytes = Math.max(1, reader.estimatedContentBytes() - restoredBytes) + laterBytes;
                report(new HeapMonitor.Load(isOnHeap ? restoredBytes : 0, restoredBytes, remainingBytes));
                return count;
            }
        };
        return new SnapshotCodec.Input(counted, snapshot.point().index());
    }

    /** Called after each batch of entries. */
    void applied(long index, boolean isReplaying) {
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
        if (isReplaying
                || reported.remainingBytes() > 0
                || Math.abs(stateBytes - reported.stateBytes()) >= STATE_STEP_BYTES) {
            SnapshotStore.Snapshot snapshot = resources.store().snapshots().current();
            long loadedBytes = snapshot == null
                    ? logBytes(0, index)
                    : Math.max(restoredBytes, snapshot.fileBytes())
                            + logBytes(snapshot.point().index(), index);
            report(new HeapMonitor.Load(
                    stateBytes,
                    loadedBytes,
                    isReplaying ? logBytes(index, resources.store().lastIndex()) : 0));
        }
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
        return store.logBytes()
                / Math.max(1, store.lastIndex() - store.baseIndex())
                * Math.max(0, lastIndex - afterIndex);
    }

    private void report(HeapMonitor.Load load) {
        reported = load;
        String warning = results == null ? null : budgets.heap().update(this, load);
        if (warning != null) {
            resources.log().warn(warning);
        }
    }
}
