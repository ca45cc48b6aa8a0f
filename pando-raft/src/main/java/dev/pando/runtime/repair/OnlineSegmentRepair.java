package dev.pando.runtime.repair;

import dev.pando.MemberEvent;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Quorum;
import dev.pando.core.membership.Server;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.runtime.snapshot.SnapshotListener;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.LiveRepair;
import dev.pando.storage.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Repairs corrupt sealed log segments with entries from other members while this member runs. Readers of those segments
 * wait. Segments are repaired round-robin: each round examines one segment and requests its missing entries. This
 * bounds the data read and buffered at once, and keeps one segment from blocking the rest. Runs on the node's event
 * loop; disk I/O runs on the reader loop. See {@code docs/internals/repair.md}.
 */
final class OnlineSegmentRepair {
    /**
     * The number of consecutive rounds in which the other members must lack the entries before the repair gives up. One
     * round is not enough, because their copies may be corrupt and under repair too.
     */
    private static final int MAX_ROUNDS = 5;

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
    private final Supplier<@Nullable StateMachineRunner> runner;
    private final NodeResources resources;

    /** The repairs in progress, by segment file. */
    private final Map<Path, SegmentRepair> repairs = new LinkedHashMap<>();

    private final Deque<SegmentRepair> turns = new ArrayDeque<>();

    /** The repair whose round is running. */
    private @Nullable SegmentRepair current;

    private @Nullable EntryFetcher fetch;

    OnlineSegmentRepair(
            NodeContext node,
            NodeResources resources,
            NodeMonitor monitor,
            PeerDialer dialer,
            SnapshotListener listener,
            Supplier<@Nullable StateMachineRunner> runner) {
        this.node = node;
        this.monitor = monitor;
        this.dialer = dialer;
        this.listener = listener;
        this.runner = runner;
        this.resources = resources;
    }

    void found(CorruptLogException corruption, Runnable retry) {
        SegmentRepair segment = repairs.get(corruption.file());
        if (segment == null) {
            segment = new SegmentRepair(corruption);
            repairs.put(corruption.file(), segment);
            segment.takeTurn();
        }
        if (retry != CorruptionListener.NO_RETRY) {
            segment.await(retry);
        } else if (segment.isSuspended) {
            segment.takeTurn();
        }
    }

    /** Retries all repairs now, because a new snapshot may cover the missing entries. */
    void onNewSnapshot() {
        List.copyOf(repairs.values()).forEach(SegmentRepair::retryNow);
    }

    private void nextTurn() {
        current = turns.poll();
        if (current != null) {
            current.begin();
        }
    }

    void close() {
        if (fetch != null) {
            fetch.close();
        }
        repairs.clear();
        turns.clear();
    }

    /** An operation that uses the disk. */
    private interface DiskTask {
        void run() throws IOException;
    }

    /** The repair of one segment. */
    private final class SegmentRepair {
        private final CorruptLogException corruption;
        private final List<Runnable> waiting = new ArrayList<>();

        /** Whether no reader was waiting when the last round ended. */
        private boolean hadNoReaders = true;

        private boolean isReported;

        /** The number of consecutive unsuccessful rounds. */
        private int rounds;

        /** The number of most recent consecutive rounds in which all other members, or a quorum, responded. */
        private int conclusiveRounds;

        /** The number of snapshots requested from the state machines. */
        private int snapshots;

        /** The back-off before the next round, in election timeouts. */
        private int backoff = 1;

        /** The timer for the next round; null if that round is running or queued. */
        private EventLoop.@Nullable Timer next;

        /**
         * Whether the repair is suspended because no member can supply the entries and no reader needs them. It resumes
         * when the corruption is encountered again.
         */
        private boolean isSuspended;

        /** The members not yet asked in this round. */
        private List<Server> others = List.of();

        /** The members that responded in this round. */
        private final Set<MemberId> answered = new TreeSet<>();

        SegmentRepair(CorruptLogException corruption) {
            this.corruption = corruption;
        }

        void await(Runnable retry) {
            if (hadNoReaders) {
                hadNoReaders = false;
                retryNow();
            }
            waiting.add(retry);
        }

        /** Starts the next round without waiting for the back-off. */
        void retryNow() {
            if (next != null) {
                next.cancel();
            }
            if (next != null || isSuspended) {
                takeTurn();
            }
        }

        void takeTurn() {
            next = null;
            isSuspended = false;
            turns.add(this);
            if (current == null) {
                nextTurn();
            }
        }

        private void endTurn() {
            // Retry quickly at first, and once the other members respond again: the outcome will be known soon.
            boolean isSoonKnown = rounds < MAX_ROUNDS || (conclusiveRounds > 0 && conclusiveRounds < MAX_ROUNDS);
            hadNoReaders = waiting.isEmpty();
            backoff = isSoonKnown ? 1 : Math.min(hadNoReaders ? MAX_BACKOFF : MAX_BACKOFF_WITH_READER, 2 * backoff);
            next = node.loop().schedule(backoff * node.config().electionTimeoutNanos(), this::takeTurn);
            nextTurn();
            retryReaders();
        }

        /**
         * Lets all waiting readers retry. Their entries may be repaired even if others are not, and a reader that does
         * not report the corruption again no longer counts as waiting.
         */
        private void retryReaders() {
            List<Runnable> all = List.copyOf(waiting);
            waiting.clear();
            all.forEach(Runnable::run);
        }

        void begin() {
            on(resources.loops().reader, () -> examine(resources.store().repair(corruption)));
        }

        /** Runs a disk task, unless the member has stopped: another process may own its data directory by then. */
        private void on(EventLoop loop, DiskTask task) {
            if (node.isStopped()) {
                return;
            }
            loop.execute(() -> {
                try {
                    task.run();
                } catch (CorruptLogException e) {
                    onNode(() -> giveUp(e));
                } catch (IOException e) {
                    onNode(() -> node.storageFailed(e));
                }
            });
        }

        private void onNode(Runnable task) {
            node.loop().execute(() -> {
                if (!node.isStopped()) {
                    task.run();
                }
            });
        }

        /** Finds the next missing range, or finishes the repair. Called on the reader loop. */
        private void examine(LiveRepair repair) throws IOException {
            LiveRepair.Missing missing = repair.next();
            boolean hasRepaired = repair.hasMended();
            onNode(() -> {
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
                monitor.mended("Repaired log segment " + corruption.file() + ".");
            }
            repairs.remove(corruption.file());
            nextTurn();
            retryReaders();
        }

        private void report(String what) {
            if (!isReported) {
                isReported = true;
                monitor.note(
                        MemberEvent.Kind.DAMAGED,
                        null,
                        what + ": " + corruption.file() + " at offset " + corruption.offset() + ".");
            }
        }

        private void beginRound(LiveRepair repair, LiveRepair.Missing missing) {
            report("Entries " + missing.firstIndex() + " to " + missing.lastIndex()
                    + " of the log are corrupt and are being fetched from other members");
            answered.clear();
            others = others();
            askNext(repair, missing);
        }

        private List<Server> others() {
            return node.core().acquaintances().stream()
                    .filter(server -> !server.id().equals(node.self()))
                    .toList();
        }

        private void askNext(LiveRepair repair, LiveRepair.Missing missing) {
            if (others.isEmpty()) {
                endRound(missing);
                return;
            }
            Server server = others.get(0);
            others = others.subList(1, others.size());
            long maxBytes = StartupRepair.maxBufferedBytes(resources.environment());
            fetch = new EntryFetcher(node, dialer, server, missing, maxBytes, answer -> {
                fetch = null;
                if (answer.isThere()) {
                    answered.add(server.id());
                }
                if (answer.entries().isEmpty()) {
                    askNext(repair, missing);
                } else {
                    put(repair, missing, answer.entries());
                }
            });
        }

        private void put(LiveRepair repair, LiveRepair.Missing missing, List<LogEntry> entries) {
            on(resources.loops().reader, () -> {
                if (repair.put(entries)) {
                    onNode(() -> {
                        rounds = 0;
                        conclusiveRounds = 0;
                    });
                    examine(repair);
                } else {
                    onNode(() -> askNext(repair, missing));
                }
            });
        }

        /**
         * Ends an unsuccessful round. Entries that a snapshot covers are compacted without waiting for unreachable
         * members, because other members may depend on this one too.
         */
        private void endRound(LiveRepair.Missing missing) {
            rounds++;
            // An unreachable member may have the entries. But a quorum holds every committed entry, or a snapshot that
            // covers it.
            boolean isConclusive = Quorum.isQuorum(node.configuration(), answered::contains)
                    || others().stream().allMatch(server -> answered.contains(server.id()));
            conclusiveRounds = isConclusive ? conclusiveRounds + 1 : 0;
            if (rounds >= MAX_ROUNDS && isCovered(missing)) {
                beginAfterSnapshot(missing);
            } else if (rounds < MAX_ROUNDS || isSnapshotToCome(missing) || conclusiveRounds < MAX_ROUNDS) {
                endTurn();
            } else {
                giveUp(corruption);
            }
        }

        /**
         * Gives up on the repair for now. If a reader needs the entries, the member stops, because startup repair has
         * more options. Otherwise the member keeps running, and compaction may delete the segment.
         */
        private void giveUp(CorruptLogException why) {
            if (!waiting.isEmpty()) {
                node.storageFailed(why);
                return;
            }
            report("Found corruption in the log that cannot be repaired now; no reader currently needs the entries");
            isSuspended = true;
            snapshots = 0;
            nextTurn();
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
        private boolean isSnapshotToCome(LiveRepair.Missing missing) {
            StateMachineRunner machines = runner.get();
            if (machines == null) {
                return false;
            }
            if (machines.snapshots().isInProgress()) {
                return true;
            }
            snapshots++;
            return snapshots <= MAX_SNAPSHOTS && machines.snapshots().request(missing.lastIndex());
        }

        /** Compacts the log up to the snapshot, which makes the unrecoverable entries unnecessary. */
        private void beginAfterSnapshot(LiveRepair.Missing missing) {
            on(resources.loops().writer, () -> {
                long base = resources.store().beginAfterSnapshot();
                onNode(() -> {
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
