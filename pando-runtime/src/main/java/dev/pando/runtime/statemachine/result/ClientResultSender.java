package dev.pando.runtime.statemachine.result;

import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.EntryLimit;
import dev.pando.runtime.session.Session;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Sends command results to the clients connected to this member as the state machines apply their commands. Consecutive
 * results are batched into one packet, up to a size limit. A restarted member holds them until it has passed its
 * {@link RestartBarrier}. Runs on the state machine loop.
 */
public final class ClientResultSender {
    private static final int MAX_PACKET_BYTES = 256 << 10;

    /** The placeholder for a result that is too large to send or is no longer cached. */
    private static final byte[] UNAVAILABLE = {};

    private final EntryLimit entryLimit;
    private final HostedMachines machines;
    private final AppliedIndexWaiters waiters;
    private final EventLoop node;
    private final ClientResultRoute route;

    /** Whether the node's loop holds packets that it may not start on before {@link EventLoop#flush}. */
    private boolean hasGathered;

    /** The sessions of clients connected to this member, each with its unsent results. */
    private final Map<Long, Batch> watched = new TreeMap<>();

    /** Null once results are final. */
    private @Nullable RestartBarrier barrier;

    private boolean isBarrierRequested;

    private static final class Batch {
        /** The outcomes that wait for the barrier, by sequence number. */
        private final Map<Long, byte[]> held = new TreeMap<>();

        private List<byte[]> outcomes = new ArrayList<>();
        private long firstSequence;
        private long bytes;

        private boolean isFollowedBy(long sequence, int length) {
            return outcomes.isEmpty()
                    || (sequence == firstSequence + outcomes.size()
                            && bytes + length <= MAX_PACKET_BYTES
                            && outcomes.size() < Packet.CommandResults.MAX_OUTCOMES);
        }
    }

    public ClientResultSender(
            HostedMachines machines,
            AppliedIndexWaiters waiters,
            EntryLimit entryLimit,
            EventLoop node,
            ClientResultRoute route) {
        this.entryLimit = entryLimit;
        this.machines = machines;
        this.waiters = waiters;
        this.node = node;
        this.route = route;
    }

    public void watch(long session) {
        watched.computeIfAbsent(session, s -> new Batch());
        requestBarrier();
    }

    /** Called before the state machines start. */
    public void holdUntil(RestartBarrier restart) {
        barrier = restart;
    }

    /** Asks only while a client waits, so that an idle group stays quiescent. */
    private void requestBarrier() {
        RestartBarrier current = barrier;
        if (current != null && !isBarrierRequested && !watched.isEmpty() && !machines.isStopped()) {
            isBarrierRequested = true;
            current.request(this::onBarrier);
        }
    }

    private void onBarrier(long index) {
        if (index == RestartBarrier.UNCONFIRMED) {
            isBarrierRequested = false;
            requestBarrier();
        } else {
            waiters.await(index, this::release, stopped -> {});
        }
    }

    /** Leaves the held outcomes to the cache, because a rebuild may change them. */
    public void onRestore() {
        watched.values().forEach(batch -> batch.held.replaceAll((sequence, outcome) -> UNAVAILABLE));
    }

    private void release() {
        barrier = null;
        watched.forEach((session, batch) -> {
            batch.held.forEach((sequence, outcome) -> {
                byte[] cached = machines.results().find(session, sequence);
                addToBatch(session, batch, sequence, cached == null ? outcome : cached);
            });
            batch.held.clear();
        });
        flush();
    }

    public void unwatch(long session) {
        watched.remove(session);
    }

    /** Queues a result. It is sent by the next {@link #flush} at the latest. */
    public void applied(long session, long sequence, byte[] outcome) {
        Batch batch = watched.isEmpty() ? null : watched.get(session); // usually no session is watched
        if (batch != null) {
            addToBatch(session, batch, sequence, outcome);
        }
    }

    /** Resends the cached results of those committed commands that were applied earlier. */
    public void resend(long session, Session.Run committed) {
        long lastIndex = Math.min(waiters.highestApplied(), committed.firstIndex() + committed.count() - 1);
        if (machines.isStopped() || lastIndex < committed.firstIndex()) {
            return;
        }
        long lastSequence = committed.firstSequence() + lastIndex - committed.firstIndex();
        // Rebuilt state machines do not resend results during replay, so wait for the replay and send them here.
        waiters.await(lastIndex, () -> sendCached(session, committed.firstSequence(), lastSequence), failure -> {});
    }

    private void sendCached(long session, long firstSequence, long lastSequence) {
        Batch batch = watched.get(session);
        if (batch == null) {
            return;
        }
        for (long sequence = firstSequence; sequence <= lastSequence; sequence++) {
            byte[] outcome = machines.results().find(session, sequence);
            addToBatch(session, batch, sequence, outcome == null ? UNAVAILABLE : outcome);
        }
        gather(session, batch);
        sendGathered();
    }

    private void addToBatch(long session, Batch batch, long sequence, byte[] outcome) {
        int resultBytes = outcome.length - 1; // the first byte is not part of the result
        byte[] sendable =
                resultBytes > Packet.Query.maxBytes(entryLimit.forClientConnections()) ? UNAVAILABLE : outcome;
        if (barrier != null) {
            batch.held.putIfAbsent(sequence, sendable);
            return;
        }
        if (!batch.isFollowedBy(sequence, sendable.length)) {
            machines.all().forEach(HostedMachine::endBatch); // any failure is handled after this batch of entries

            gather(session, batch);
            sendGathered();
        }
        if (batch.outcomes.isEmpty()) {
            batch.firstSequence = sequence;
        }
        batch.outcomes.add(sendable);
        batch.bytes += sendable.length;
    }

    public void flush() {
        watched.forEach(this::gather);
        sendGathered();
    }

    /** Runs the node's loop on this thread if the loop is idle, which saves waking the loop's own thread. */
    private void sendGathered() {
        if (hasGathered) {
            hasGathered = false;
            node.flush();
        }
    }

    private void gather(long session, Batch batch) {
        if (!batch.outcomes.isEmpty()) {
            Packet results = new Packet.CommandResults(session, batch.firstSequence, batch.outcomes);
            node.gather(0, () -> route.toClient(session, results));
            hasGathered = true;
            batch.outcomes = new ArrayList<>();
            batch.bytes = 0;
        }
    }
}
