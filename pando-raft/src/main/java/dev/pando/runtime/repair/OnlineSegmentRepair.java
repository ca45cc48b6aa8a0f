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
 * Has sealed segments of the log mended while the member runs, with entries that others have. Whoever wanted to read them waits. Segments take turns:
 * in each round one of them is examined, and the others are asked for what it lacks, so that little is read and gathered at once, and none holds up
 * the rest. See {@code docs/decisions/0034}. Owned by the node's loop; the disk is read and written on the reader's.
 */
final class OnlineSegmentRepair {
    /** So often, one time after the other, all others have to say that they do not have what is missing: it may be damaged there, too, and mended. */
    private static final int MOST_ROUNDS = 5;

    /** So many snapshots that would stand for it the machines may begin in vain. */
    private static final int MOST_SNAPSHOTS = 5;

    /** So many election timeouts at most lie between two rounds. */
    private static final int LONGEST_PAUSE = 64;

    /** The same, while somebody waits to read what is missing. */
    private static final int LONGEST_WAIT = 8;

    private final NodeContext node;
    private final NodeMonitor monitor;
    private final PeerDialer dialer;
    private final SnapshotListener listener;
    private final Supplier<@Nullable StateMachineRunner> runner;
    private final NodeResources parts;

    /** What is damaged, by file. */
    private final Map<Path, Work> works = new LinkedHashMap<>();

    private final Deque<Work> turns = new ArrayDeque<>();

    /** Whose turn it is. */
    private @Nullable Work current;

    private @Nullable EntryFetcher fetch;

    OnlineSegmentRepair(
            NodeContext node,
            NodeResources parts,
            NodeMonitor monitor,
            PeerDialer dialer,
            SnapshotListener listener,
            Supplier<@Nullable StateMachineRunner> runner) {
        this.node = node;
        this.monitor = monitor;
        this.dialer = dialer;
        this.listener = listener;
        this.runner = runner;
        this.parts = parts;
    }

    void found(CorruptLogException damage, Runnable again) {
        Work work = works.get(damage.file());
        if (work == null) {
            work = new Work(damage);
            works.put(damage.file(), work);
            work.takeTurn();
        }
        if (again != CorruptionListener.NO_RETRY) {
            work.await(again);
        } else if (work.isResting) {
            work.takeTurn();
        }
    }

    /** There is another snapshot, which may stand for what is missing. */
    void goOn() {
        List.copyOf(works.values()).forEach(Work::hurry);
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
        works.clear();
        turns.clear();
    }

    /** What is done with the disk. */
    private interface DiskTask {
        void run() throws IOException;
    }

    /** One segment. */
    private final class Work {
        private final CorruptLogException damage;
        private final List<Runnable> waiting = new ArrayList<>();

        /** Nobody has waited when the last round ended. */
        private boolean isUnhurried = true;

        private boolean isSaid;

        /** How many rounds came to nothing, one after the other. */
        private int rounds;

        /** In how many of them, up to the last, all others answered, or enough of them. */
        private int roundsOfAll;

        /** How many snapshots the machines were asked for. */
        private int snapshots;

        /** Until the next round, in election timeouts. */
        private int pause = 1;

        /** Begins the next round; null if that is under way, or has its turn coming. */
        private EventLoop.@Nullable Timer next;

        /** Nobody can mend it, and nobody needs it: there is a next round only when somebody comes upon it once more. */
        private boolean isResting;

        /** Who is still to be asked in this round. */
        private List<Server> others = List.of();

        /** Who has answered in this round. */
        private final Set<MemberId> answered = new TreeSet<>();

        Work(CorruptLogException damage) {
            this.damage = damage;
        }

        void await(Runnable again) {
            if (isUnhurried) {
                isUnhurried = false;
                hurry();
            }
            waiting.add(again);
        }

        /** There is no point in waiting for the next round. */
        void hurry() {
            if (next != null) {
                next.cancel();
            }
            if (next != null || isResting) {
                takeTurn();
            }
        }

        void takeTurn() {
            next = null;
            isResting = false;
            turns.add(this);
            if (current == null) {
                nextTurn();
            }
        }

        private void endTurn() {
            // Where all others are there again it is soon known what they have.
            boolean isSoonKnown = rounds < MOST_ROUNDS || (roundsOfAll > 0 && roundsOfAll < MOST_ROUNDS);
            isUnhurried = waiting.isEmpty();
            pause = isSoonKnown ? 1 : Math.min(isUnhurried ? LONGEST_PAUSE : LONGEST_WAIT, 2 * pause);
            next = node.loop().schedule(pause * node.electionTimeoutNanos(), this::takeTurn);
            nextTurn();
            goOnWithWhatIsThere();
        }

        /** What they wait for may be there, though something else is not; and who does not come back waits no more. */
        private void goOnWithWhatIsThere() {
            List<Runnable> all = List.copyOf(waiting);
            waiting.clear();
            all.forEach(Runnable::run);
        }

        void begin() {
            on(parts.readerLoop(), () -> look(parts.store().repair(damage)));
        }

        /** Not once the member has stopped: its data may be another process's by then. */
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

        /** On the reader's loop. */
        private void look(LiveRepair repair) throws IOException {
            LiveRepair.Missing missing = repair.next();
            boolean hasMended = repair.hasMended();
            onNode(() -> {
                if (missing == null) {
                    end(hasMended);
                } else {
                    beginRound(repair, missing);
                }
            });
        }

        private void end(boolean hasMended) {
            if (hasMended) {
                say("Something in the log was damaged");
            }
            if (isSaid) {
                monitor.mended("The log is whole again: " + damage.file() + ".");
            }
            works.remove(damage.file());
            nextTurn();
            goOnWithWhatIsThere();
        }

        private void say(String what) {
            if (!isSaid) {
                isSaid = true;
                monitor.note(
                        MemberEvent.Kind.DAMAGED,
                        null,
                        what + ": " + damage.file() + " at offset " + damage.offset() + ".");
            }
        }

        private void beginRound(LiveRepair repair, LiveRepair.Missing missing) {
            say("Entries " + missing.firstIndex() + " to " + missing.lastIndex()
                    + " of the log are damaged, and asked of the other members");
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
            long mostBytes = StartupRepair.mostGathered(parts.environment());
            fetch = new EntryFetcher(node, dialer, server, missing, mostBytes, answer -> {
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
            on(parts.readerLoop(), () -> {
                if (repair.put(entries)) {
                    onNode(() -> {
                        rounds = 0;
                        roundsOfAll = 0;
                    });
                    look(repair);
                } else {
                    onNode(() -> askNext(repair, missing));
                }
            });
        }

        /** What a snapshot stands for is not waited for, whoever is away: others may need it as well. */
        private void endRound(LiveRepair.Missing missing) {
            rounds++;
            // Somebody who is away may have it. But of what is committed a quorum has it all, or a snapshot that stands
            // for it.
            boolean isNowhere = Quorum.isQuorum(node.configuration(), answered::contains)
                    || others().stream().allMatch(server -> answered.contains(server.id()));
            roundsOfAll = isNowhere ? roundsOfAll + 1 : 0;
            if (rounds >= MOST_ROUNDS && isCovered(missing)) {
                beginAfterSnapshot(missing);
            } else if (rounds < MOST_ROUNDS || isSnapshotToCome(missing) || roundsOfAll < MOST_ROUNDS) {
                endTurn();
            } else {
                giveUp(damage);
            }
        }

        /** It can't be mended for now. Only who needs it stops the member: the next start has other means. Else compaction may well drop it. */
        private void giveUp(CorruptLogException why) {
            if (!waiting.isEmpty()) {
                node.storageFailed(why);
                return;
            }
            say("Something in the log is damaged that can't be mended now, and that nobody needs");
            isResting = true;
            snapshots = 0;
            nextTurn();
        }

        private boolean isCovered(LiveRepair.Missing missing) {
            SnapshotStore.Snapshot snapshot = parts.store().snapshots().current();
            return snapshot != null
                    && missing.lastIndex() <= snapshot.point().index()
                    && !parts.store().snapshots().isDamaged();
        }

        /** Whether the machines have what the entries come to. Then they take a snapshot, which may last. */
        private boolean isSnapshotToCome(LiveRepair.Missing missing) {
            StateMachineRunner machines = runner.get();
            if (machines == null) {
                return false;
            }
            if (machines.isTakingSnapshot()) {
                return true;
            }
            snapshots++;
            return snapshots <= MOST_SNAPSHOTS && machines.takeSnapshot(missing.lastIndex());
        }

        /** Nobody needs what nobody has any more. */
        private void beginAfterSnapshot(LiveRepair.Missing missing) {
            on(parts.writerLoop(), () -> {
                long base = parts.store().beginAfterSnapshot();
                onNode(() -> {
                    listener.compacted(base);
                    if (base < missing.lastIndex() && isCovered(missing)) {
                        giveUp(damage);
                    } else {
                        begin();
                    }
                });
            });
        }
    }
}
