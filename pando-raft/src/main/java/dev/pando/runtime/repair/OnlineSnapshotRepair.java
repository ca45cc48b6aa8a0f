package dev.pando.runtime.repair;

import dev.pando.MemberEvent;
import dev.pando.core.Event;
import dev.pando.core.Outcome;
import dev.pando.core.RaftCore;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Quorum;
import dev.pando.core.membership.Server;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.SnapshotStore;
import dev.pando.storage.StorageFullException;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sees to another snapshot where the current one is damaged: the machines take one, or another member's is copied from which the log goes on. Whoever
 * wanted to read it waits. Owned by the node's loop; snapshots are written on their own.
 */
final class OnlineSnapshotRepair {
    /** So often, one time after the other, all others have to say that they have none of use, before who waits is let down. */
    private static final int MOST_ROUNDS = 5;

    /** So many election timeouts at most lie between two rounds. */
    private static final int LONGEST_PAUSE = 4;

    /** So many election timeouts lie at least between two attempts to hand leadership over. */
    private static final int HANDED_OVER_AGAIN = 10;

    private final NodeContext node;
    private final NodeMonitor monitor;
    private final PeerDialer dialer;
    private final Supplier<@Nullable StateMachineRunner> runner;
    private final NodeResources parts;
    private final SnapshotStore store;
    private final List<Runnable> waiting = new ArrayList<>();

    private boolean isProgramWaiting;

    /** What was found; null as long as all is well. */
    private @Nullable CorruptLogException found;

    private int pause;

    /** Looks again; null while somebody is asked. */
    private EventLoop.@Nullable Timer next;

    /** How often all others, or enough of them, had none of use, one time after the other. */
    private int rounds;

    /** Who has answered in this round. */
    private final Set<MemberId> answered = new TreeSet<>();

    /** Whether somebody has one of use which could not be taken this time, or is still to come. */
    private boolean isThereOne;

    /** Who is still to be asked in this round. */
    private List<Server> others = List.of();

    private @Nullable Copy copy;

    /** Another member has asked for the snapshot. */
    private boolean isWanted;

    /** After so many rounds it is read once more: twice as many each time. */
    private int roundsToLook;

    /** Before that leadership is not handed over again. */
    private long againNanos;

    OnlineSnapshotRepair(
            NodeContext node,
            NodeResources parts,
            NodeMonitor monitor,
            PeerDialer dialer,
            Supplier<@Nullable StateMachineRunner> runner) {
        this.node = node;
        this.monitor = monitor;
        this.dialer = dialer;
        this.runner = runner;
        this.parts = parts;
        this.store = parts.store().snapshots();
        this.againNanos = node.loop().nanoTime();
    }

    void found(CorruptLogException damage, Runnable again) {
        if (!store.isDamaged()) {
            again.run(); // another one has taken its place already
            return;
        }
        if (again == CorruptionListener.APPLICATION_RETRIES) {
            isProgramWaiting = true;
        } else if (again != CorruptionListener.NO_RETRY) {
            waiting.add(again);
        }
        if (found == null) {
            found = damage;
            pause = 1;
            rounds = 0;
            roundsToLook = MOST_ROUNDS;
            monitor.note(
                    MemberEvent.Kind.DAMAGED,
                    null,
                    "The snapshot is damaged, and another is to take its place: " + damage.file() + " at offset "
                            + damage.offset() + ".");
            beginAfterWriter(damage);
        }
    }

    /** The log's writer may be dropping entries just now. After that the log's base, which a copy has to reach, stays where it is. */
    private void beginAfterWriter(CorruptLogException damage) {
        parts.writerLoop().execute(() -> node.loop().execute(() -> {
            if (damage.equals(found)) {
                proceed();
            }
        }));
    }

    /** Another member needs the snapshot, and this one can't give it. Whoever else leads can: from its log, or its own one. */
    void isWanted() {
        isWanted = true;
        long now = node.loop().nanoTime();
        if (node.leads() && now - againNanos >= 0) {
            againNanos = now + HANDED_OVER_AGAIN * node.electionTimeoutNanos();
            node.log().info("Leadership is handed over: another member needs this one's snapshot, which is damaged.");
            node.ask(id -> new Event.Transfer(id, null), outcome -> {
                if (outcome instanceof Outcome.Refused refused) {
                    node.log().info("Leadership is not handed over: {}", refused.detail());
                }
            });
        }
    }

    /** There is another snapshot: no other is needed if that is right. */
    void goOn() {
        if (found == null || store.isDamaged()) {
            return;
        }
        if (copy != null) {
            copy.end();
            copy = null;
        }
        proceed();
    }

    private void proceed() {
        if (node.isStopped() || found == null) {
            return;
        }
        if (next != null) {
            next.cancel();
            next = null;
        }
        if (!store.isDamaged()) {
            found = null;
            isProgramWaiting = false;
            monitor.mended("Another snapshot has taken the place of the damaged one.");
            List<Runnable> all = List.copyOf(waiting);
            waiting.clear();
            all.forEach(Runnable::run);
            return;
        }
        StateMachineRunner machines = runner.get();
        long covered = Objects.requireNonNull(store.current()).point().index();
        if (machines != null && machines.takeSnapshot(covered)) {
            proceedLater();
            return;
        }
        answered.clear();
        isThereOne = false;
        others = others();
        askNext();
    }

    private List<Server> others() {
        return node.core().acquaintances().stream()
                .filter(server -> !server.id().equals(node.self()))
                .toList();
    }

    private void proceedLater() {
        next = node.loop().schedule(pause * node.electionTimeoutNanos(), this::proceed);
        pause = Math.min(LONGEST_PAUSE, 2 * pause);
    }

    private void askNext() {
        copy = null;
        if (node.isStopped() || found == null) {
            return;
        }
        if (others.isEmpty()) {
            endRound();
            return;
        }
        Server server = others.get(0);
        others = others.subList(1, others.size());
        copy = new Copy(server);
    }

    private void endRound() {
        if (!store.isDamaged()) {
            proceed();
            return;
        }
        Configuration configuration = node.configuration();
        boolean areAllThere = others().stream().allMatch(server -> answered.contains(server.id()));
        // Somebody who is away may have one; and without this member nothing might be committed any more.
        boolean isInVain = !isThereOne && (areAllThere || Quorum.isQuorum(configuration, answered::contains));
        pause = isInVain && rounds == 0 ? 1 : pause; // it may have grown while nobody could answer
        rounds = isInVain ? rounds + 1 : 0;
        CorruptLogException damage = found;
        boolean mayOthersHelp = others().stream().anyMatch(server -> configuration.isVoter(server.id()));
        boolean isNeeded = !waiting.isEmpty() || (isProgramWaiting && mayOthersHelp);
        if (rounds >= MOST_ROUNDS && isNeeded && damage != null) {
            parts.snapshotLoop().execute(() -> giveUp(damage, mayOthersHelp));
        } else if (rounds >= roundsToLook && isWanted) {
            isWanted = false; // it is said again
            roundsToLook *= 2;
            parts.snapshotLoop().execute(this::lookAgain);
        } else {
            proceedLater();
        }
    }

    /** Another member needs it, and nobody has a better one. This member does without it, and has no reason to stop. */
    private void lookAgain() {
        try {
            store.checkAgain();
        } catch (IOException e) {
            node.log().info("The snapshot could not be read again: {}", e.toString());
        }
        node.loop().execute(this::proceedLater);
    }

    /** The others' snapshots may end before this log begins: they have the entries in between, which only a member can take that does not run. */
    private void giveUp(CorruptLogException damage, boolean mayOthersHelp) {
        try {
            store.checkAgain();
            if (mayOthersHelp) {
                store.setAside();
            }
        } catch (IOException e) {
            damage.addSuppressed(e); // the next start will ask as this one did
        }
        node.loop().execute(() -> {
            if (store.isDamaged()) {
                node.storageFailed(damage);
            } else {
                proceed(); // it can be read after all, or another one has come meanwhile
            }
        });
    }

    void close() {
        if (copy != null) {
            copy.end();
        }
        waiting.clear();
    }

    /** Another member's snapshot, on its way. */
    private final class Copy implements RepairConnection.Handler {
        private final Server server;
        private final RepairConnection link;
        private Packet.@Nullable SnapshotOffer offer;
        private SnapshotStore.@Nullable Transfer transfer;

        /** Where the next piece begins. */
        private long position;

        /** Where what was asked for ends; it may come in several pieces. */
        private long askedTo;

        Copy(Server server) {
            this.server = server;
            this.link = new RepairConnection(node, dialer, server, this);
        }

        @Override
        public void opened() {
            link.ask(
                    id -> new Packet.SnapshotQuery(id, Math.max(1, parts.store().baseIndex())));
        }

        @Override
        public void answered(Packet packet) {
            answered.add(server.id());
            if (packet instanceof Packet.SnapshotOffer offered && offer == null && isOfUse(offered.point())) {
                offer = offered;
                onDisk(() -> transfer = store.replace(
                        new SnapshotStore.Snapshot(offered.point(), offered.snapshot(), offered.fileBytes())));
            } else if (packet instanceof Packet.SnapshotPiece piece
                    && offer != null
                    && piece.position() == position
                    && piece.bytes().hasRemaining()) {
                position += piece.bytes().remaining();
                onDisk(() -> opened(transfer).append(piece.bytes().duplicate()));
            } else {
                isThereOne |= offer != null
                        || (packet instanceof Packet.SnapshotOffer offered
                                && (isInLog(offered.point()) || isAhead(offered.point())));
                fail();
            }
        }

        /** What this member lacks is still to come, be it the log or that very snapshot in the log's place: as long as it hears of a leader, since it may have been removed. */
        private boolean isAhead(SnapshotPoint point) {
            return point.index() > node.core().durableIndex() && node.core().leader() != null;
        }

        /** What it covers is dropped, and counts as applied: the rules have to know that it is committed. */
        private boolean isOfUse(SnapshotPoint point) {
            return isInLog(point) && point.index() <= node.core().commitIndex();
        }

        /** The log goes on from it. */
        private boolean isInLog(SnapshotPoint point) {
            RaftCore core = node.core();
            return point.index() >= core.baseIndex()
                    && point.index() <= core.durableIndex()
                    && core.termAt(point.index()) == point.term();
        }

        private static SnapshotStore.Transfer opened(SnapshotStore.@Nullable Transfer transfer) {
            return Objects.requireNonNull(transfer, "nothing was offered yet");
        }

        /** What is done with the disk, after which the next piece is asked for. */
        private interface DiskTask {
            void run() throws IOException;
        }

        private void onDisk(DiskTask task) {
            link.stopWaiting(); // for the other member: this one's disk takes as long as it does
            parts.snapshotLoop().execute(() -> {
                try {
                    task.run();
                    node.loop().execute(this::askOn);
                } catch (CorruptLogException | StorageFullException e) {
                    isOfNoUse(e);
                    node.loop().execute(this::fail);
                } catch (IOException e) {
                    node.loop().execute(() -> node.storageFailed(e));
                }
            });
        }

        private void askOn() {
            Packet.SnapshotOffer offered = offer;
            if (copy != this || offered == null) {
                return;
            }
            if (position == offered.fileBytes()) {
                complete();
            } else if (position < askedTo) {
                link.beginToWait();
            } else {
                askedTo = Math.min(offered.fileBytes(), position + Packet.SnapshotRead.MAX_BYTES);
                link.ask(
                        id -> new Packet.SnapshotRead(id, offered.snapshot(), position, Packet.SnapshotRead.MAX_BYTES));
            }
        }

        private void complete() {
            link.end();
            copy = null;
            SnapshotStore.Transfer whole = transfer;
            parts.snapshotLoop().execute(() -> {
                try (SnapshotStore.Transfer closing = opened(whole)) {
                    closing.complete();
                    node.loop().execute(OnlineSnapshotRepair.this::proceed);
                } catch (CorruptLogException | StorageFullException e) {
                    isOfNoUse(e);
                    node.loop().execute(OnlineSnapshotRepair.this::askNext);
                } catch (IOException e) {
                    node.loop().execute(() -> node.storageFailed(e));
                }
            });
        }

        /** This time: there may be room later, or it may come whole. */
        private void isOfNoUse(IOException why) {
            node.log().warn("No other snapshot has taken the place of the damaged one: {}", why.getMessage());
            node.loop().execute(() -> isThereOne = true);
        }

        private void fail() {
            if (copy == this) {
                end();
                askNext();
            }
        }

        @Override
        public void lost() {
            isThereOne |= offer != null; // it broke off
            fail();
        }

        void end() {
            link.end();
            parts.snapshotLoop().execute(() -> {
                if (transfer != null) {
                    try {
                        transfer.close();
                    } catch (IOException e) {
                        node.log().info("What had come of a snapshot could not be dropped: {}", e.toString());
                    }
                }
            });
        }
    }
}
