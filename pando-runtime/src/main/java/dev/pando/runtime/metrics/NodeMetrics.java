package dev.pando.runtime.metrics;

import dev.pando.Vitals;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.loop.EventLoop;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.transport.Transport;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A node's counters and latency histograms. Only one thread updates each (the writer loop for write latencies,
 * otherwise the node's loop), so an update is a plain addition. Any thread reads.
 *
 * <p>Pando computes percentiles itself, because a registry's timers would be called for every entry. Metrics travel by
 * name, so a new one needs no protocol level.
 */
public final class NodeMetrics {
    private final EventLoop node;
    private final LogStore store;
    private final Transport transport;
    private final long startNanos;
    private final LatencyHistogram commits;
    private final LatencyHistogram writes;

    private final AtomicLong appends = new AtomicLong();
    private final AtomicLong appendedBytes = new AtomicLong();
    private final AtomicLong elections = new AtomicLong();
    private final AtomicLong leaders = new AtomicLong();
    private final AtomicLong snapshotsTaken = new AtomicLong();
    private final AtomicLong snapshotsReceived = new AtomicLong();
    private final AtomicLong scrubbedBytes = new AtomicLong();
    private final AtomicLong repairs = new AtomicLong();
    private volatile long divergedMachines;
    private volatile long partlyComparedMachines;
    private volatile Vitals.Archive archive = new Vitals.Archive(-1, -1);

    NodeMetrics(EventLoop node, LogStore store, Transport transport) {
        this.node = node;
        this.store = store;
        this.transport = transport;
        this.startNanos = node.nanoTime();
        this.commits = new LatencyHistogram(startNanos);
        this.writes = new LatencyHistogram(startNanos);
    }

    /** Called by any thread. */
    long uptimeMs() {
        return (node.nanoTime() - startNanos) / 1_000_000;
    }

    /** Commit latencies of the entries that this leader appends. The node's loop records them. */
    LatencyHistogram commits() {
        return commits;
    }

    /** Latencies of log writes, including their fsyncs. The writer's loop records them. */
    LatencyHistogram writes() {
        return writes;
    }

    public void applied(List<LogEntry> entries) {
        long count = 0;
        long bytes = 0;
        for (EntryRun run : Entries.runsOf(entries)) {
            if (run.first().kind() == EntryKind.DATA) {
                count += run.size();
                bytes += run.bytes();
            }
        }
        add(appends, count);
        add(appendedBytes, bytes);
    }

    void campaigned() {
        add(elections, 1);
    }

    void sawLeader() {
        add(leaders, 1);
    }

    void tookSnapshot() {
        add(snapshotsTaken, 1);
    }

    void receivedSnapshot() {
        add(snapshotsReceived, 1);
    }

    public void scrubbed(long bytes) {
        add(scrubbedBytes, bytes);
    }

    void repaired() {
        add(repairs, 1);
    }

    public void setDivergedMachines(long count) {
        divergedMachines = count;
    }

    public void setPartlyComparedMachines(long count) {
        partlyComparedMachines = count;
    }

    public void setArchive(Vitals.Archive latest) {
        archive = latest;
    }

    private static void add(AtomicLong count, long more) {
        count.lazySet(count.get() + more);
    }

    /** Returns the current values. Called by any thread. */
    public Vitals vitals(Vitals.Waiting waiting) {
        long now = node.nanoTime();
        SnapshotStore.Snapshot snapshot = store.snapshots().current();
        Transport.Traffic traffic = transport.traffic();
        return new Vitals(
                (now - startNanos) / 1_000_000,
                new Vitals.Storage(
                        store.baseIndex() + 1,
                        store.lastIndex(),
                        store.logBytes(),
                        snapshot == null ? 0 : snapshot.point().index(),
                        snapshot == null ? 0 : FileSnapshotStore.of(store).totalBytes(),
                        snapshotsTaken.get(),
                        snapshotsReceived.get(),
                        scrubbedBytes.get(),
                        repairs.get()),
                new Vitals.Appends(appends.get(), appendedBytes.get(), commits.read(now)),
                new Vitals.Writes(store.counts().bytes(), writes.read(now)),
                new Vitals.Elections(elections.get(), leaders.get()),
                new Vitals.Network(traffic.connections(), traffic.sentBytes(), traffic.receivedBytes()),
                waiting,
                divergedMachines,
                partlyComparedMachines,
                archive);
    }
}
