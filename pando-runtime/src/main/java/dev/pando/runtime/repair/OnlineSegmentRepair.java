package dev.pando.runtime.repair;

import static dev.pando.runtime.repair.RepairRounds.MAX_ROUNDS;

import dev.pando.MemberEvent;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.Server;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.MachinesLookup;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.runtime.snapshot.DiskTask;
import dev.pando.runtime.snapshot.SnapshotListener;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LiveRepair;
import dev.pando.storage.store.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Repairs corrupt sealed log segments (files that are no longer appended to) with entries from other members while this
 * member runs. Readers of those segments wait. Segments are repaired round-robin: each round examines one segment and
 * requests its missing entries. This bounds the data read and buffered at once, and keeps one segment from blocking the
 * rest. Runs on the node's event loop; disk I/O runs on the reader loop.
 */
final class OnlineSegmentRepair {
    /** The maximum number of attempts by the state machines to take a snapshot that covers the missing entries. */
    private static final int MAX_SNAPSHOTS = 5;

    /** The maximum back-off between two rounds, in election timeouts. */
    private static final int MAX_BACKOFF = 64;

    /** The maximum back-off while a reader waits for the missing entries, in election timeouts. */
    private static final int MAX_BACKOFF_WITH_READER = 8;

    private final NodeContext node;
    private final NodeMonitor monitor;
    private final PeerDialer dialer;
    private final SnapshotListener listener;
    private final MachinesLookup<StateMachineRunner> runner;
    private final NodeResources resources;

    /** The repairs in progress, by segment file. */
    private final Map<Path, SegmentRepair> repairs = new LinkedHashMap<>();

    private final Deque<SegmentRepair> queue = new ArrayDeque<>();

    /** The repair whose round is running. */
    private @Nullable SegmentRepair current;

    private @Nullable EntryFetcher fetcher;

    OnlineSegmentRepair(
            NodeContext node,
            NodeResources resources,
            NodeMonitor monitor,
            PeerDialer dialer,
            SnapshotListener listener,
            MachinesLookup<StateMachineRunner> runner) {
        this.node = node;
        this.monitor = monitor;
        this.dialer = dialer;
        this.listener = listener;
        this.runner = runner;
        this.resources = resources;
    }

    @SuppressWarnings("ReferenceEquality")
    void onCorruption(CorruptLogException corruption, Runnable retry) {
        SegmentRepair segment = repairs.get(corruption.file());
        if (segment == null) {
            segment = new SegmentRepair(corruption);
            repairs.put(corruption.file(), segment);
            segment.enqueue();
        }
        if (retry != CorruptionListener.NO_RETRY) {
            segment.await(retry);
        } else if (segment.isSuspended) {
            segment.enqueue();
        }
    }

    /** Retries all repairs now, because a new snapshot may cover the missing entries. */
    void onNewSnapshot() {
        List.copyOf(repairs.values()).forEach(SegmentRepair::retryNow);
    }

    boolean isRepairing() {
        return !repairs.isEmpty() && repairs.values().stream().anyMatch(repair -> !repair.isSuspended);
    }

    private void runNext() {
        current = queue.poll();
        if (current != null) {
            current.begin();
        }
    }

    void close() {
        if (fetcher != null) {
            fetcher.close();
        }
        repairs.clear();
        queue.clear();
    }

    private final class SegmentRepair {
        private final CorruptLogException corruption;
        private final RepairRounds rounds = new RepairRounds(node);
        private final List<Runnable> readers = new ArrayList<>();

        /** Whether no reader was waiting when the last round ended. */
        private boolean hadNoReaders = true;

        private boolean isReported;

        /** The number of consecutive unsuccessful rounds. */
        private int failedRounds;

        /** The number of most recent consecutive rounds in which all other members, or a quorum, responded. */
        private int conclusiveRounds;

        /** The number of snapshots requested from the state machines. */
        private int snapshotAttempts;

        /**
         * Whether the repair is suspended because no member can supply the entries and no reader needs them. It resumes
         * when the corruption is encountered again.
         */
        private boolean isSuspended;

        SegmentRepair(CorruptLogException corruption) {
            this.corruption = corruption;
        }

        void await(Runnable retry) {
            if (hadNoReaders) {
                hadNoReaders = false;
                retryNow();
            }
            readers.add(retry);
        }

        /** Starts the next round without waiting for the back-off. */
        void retryNow() {
            if (rounds.isRetryScheduled() || isSuspended) {
                enqueue();
            }
        }

        void enqueue() {
            rounds.cancelRetry();
            isSuspended = false;
            queue.add(this);
            if (current == null) {
                runNext();
            }
        }

        private void retryLater() {
            // Retry quickly at first, and once the other members respond again: the outcome will be known soon.
            boolean isOutcomeNear =
                    failedRounds < MAX_ROUNDS || (conclusiveRounds > 0 && conclusiveRounds < MAX_ROUNDS);
            hadNoReaders = readers.isEmpty();
            if (isOutcomeNear) {
                rounds.resetBackoff();
            }
            rounds.scheduleRetry(hadNoReaders ? MAX_BACKOFF : MAX_BACKOFF_WITH_READER, this::enqueue);
            runNext();
            retryReaders();
        }

        /**
         * Lets all waiting readers retry. Their entries may be repaired even if others are not, and a reader that does
         * not report the corruption again no longer counts as waiting.
         */
        private void retryReaders() {
            List<Runnable> all = List.copyOf(readers);
            readers.clear();
            all.forEach(Runnable::run);
        }

        void begin() {
            onDisk(resources.loops().reader, () -> examine(resources.store().repair(corruption)));
        }

        /** Runs a disk task, unless the member has stopped: another process may own its data directory by then. */
        private void onDisk(EventLoop loop, DiskTask task) {
            if (node.isStopped()) {
                return;
            }
            loop.execute(() -> {
                try {
                    task.run();
                } catch (CorruptLogException e) {
                    node.executeUnlessStopped(() -> giveUp(e));
                } catch (IOException e) {
                    node.executeUnlessStopped(() -> node.storageFailed(e));
                }
            });
        }

        /** Finds the next missing range, or finishes the repair. Called on the reader loop. */
        private void examine(LiveRepair repair) throws IOException {
            LiveRepair.Missing missing = repair.next();
            boolean hasRepaired = repair.hasMended();
            node.executeUnlessStopped(() -> {
                if (missing == null) {
                    end(hasRepaired);
                } else {
                    beginRound(repair, missing);
                }
            });
        }

        private void end(boolean hasRepaired) {
            if (hasRepaired) {
                report("Found corruption in the log");
            }
            if (isReported) {
                monitor.repaired("Repaired log segment " + corruption.file() + ".");
            }
            repairs.remove(corruption.file());
            runNext();
            retryReaders();
        }

        private void report(String what) {
            if (!isReported) {
                isReported = true;
                monitor.record(
                        MemberEvent.Kind.DAMAGED,
                        null,
                        what + ": " + corruption.file() + " at offset " + corruption.offset() + ".");
            }
        }

        private void beginRound(LiveRepair repair, LiveRepair.Missing missing) {
            report("Entries " + missing.firstIndex() + " to " + missing.lastIndex()
                    + " of the log are corrupt and are being fetched from other members");
            rounds.startRound();
            tryNextPeer(repair, missing);
        }

        private void tryNextPeer(LiveRepair repair, LiveRepair.Missing missing) {
            Server server = rounds.nextPeer();
            if (server == null) {
                endRound(missing);
                return;
            }
            long maxBytes = StartupRepair.maxBufferedBytes(resources.environment());
            fetcher = new EntryFetcher(node, dialer, server, missing, maxBytes, result -> {
                fetcher = null;
                if (result.hasResponded()) {
                    rounds.recordResponse(server);
                }
                if (result.entries().isEmpty()) {
                    tryNextPeer(repair, missing);
                } else {
                    put(repair, missing, result.entries());
                }
            });
        }

        private void put(LiveRepair repair, LiveRepair.Missing missing, List<LogEntry> entries) {
            onDisk(resources.loops().reader, () -> {
                if (repair.put(entries)) {
                    node.executeUnlessStopped(() -> {
                        failedRounds = 0;
                        conclusiveRounds = 0;
                    });
                    examine(repair);
                } else {
                    node.executeUnlessStopped(() -> tryNextPeer(repair, missing));
                }
            });
        }

        /**
         * Ends an unsuccessful round. Entries that a snapshot covers are compacted without waiting for unreachable
         * members, because other members may depend on this one too.
         */
        private void endRound(LiveRepair.Missing missing) {
            failedRounds++;
            conclusiveRounds = rounds.isConclusive() ? conclusiveRounds + 1 : 0;
            if (failedRounds >= MAX_ROUNDS && isCovered(missing)) {
                compactToSnapshot(missing);
            } else if (failedRounds < MAX_ROUNDS || ensureCoveringSnapshot(missing) || conclusiveRounds < MAX_ROUNDS) {
                retryLater();
            } else {
                giveUp(corruption);
            }
        }

        /**
         * Gives up on the repair for now. If a reader needs the entries, the member stops, because startup repair has
         * more options. Otherwise the member keeps running, and compaction may delete the segment.
         */
        private void giveUp(CorruptLogException cause) {
            if (!readers.isEmpty()) {
                node.storageFailed(cause);
                return;
            }
            report("Found corruption in the log that cannot be repaired now; no reader currently needs the entries");
            isSuspended = true;
            snapshotAttempts = 0;
            runNext();
        }

        private boolean isCovered(LiveRepair.Missing missing) {
            SnapshotStore.Snapshot snapshot = resources.store().snapshots().current();
            return snapshot != null
                    && missing.lastIndex() <= snapshot.point().index()
                    && !resources.store().snapshots().isDamaged();
        }

        /**
         * Returns whether the state machines will take a snapshot that covers the entries, and requests it if needed.
         * Taking it may be slow.
         */
        private boolean ensureCoveringSnapshot(LiveRepair.Missing missing) {
            StateMachineRunner machines = runner.find();
            if (machines == null) {
                return false;
            }
            if (machines.snapshots().isInProgress()) {
                return true;
            }
            snapshotAttempts++;
            return snapshotAttempts <= MAX_SNAPSHOTS && machines.snapshots().request(missing.lastIndex());
        }

        /** Compacts the log up to the snapshot, which makes the unrecoverable entries unnecessary. */
        private void compactToSnapshot(LiveRepair.Missing missing) {
            onDisk(resources.loops().writer, () -> {
                long base = resources.store().beginAfterSnapshot();
                node.executeUnlessStopped(() -> {
                    listener.compacted(base);
                    if (base < missing.lastIndex() && isCovered(missing)) {
                        giveUp(corruption);
                    } else {
                        begin();
                    }
                });
            });
        }
    }
}
