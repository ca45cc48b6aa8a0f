package dev.pando.runtime.read;

import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Batches this member's concurrent reads into shared ReadIndex requests. A response is valid only for reads that began
 * before the request was sent (§6.4), so a read that arrives while a request is in flight joins the next batch. Runs on
 * the node's event loop.
 */
public final class ReadIndexBatcher {
    /**
     * Two, so that a read need not wait for another read's round trip before its own. More cost more than they save.
     */
    private static final int MAX_IN_FLIGHT = 2;

    /** Sends a ReadIndex request to the leader, or to the local Raft core if this member is the leader. */
    public interface Sender {
        void send(Consumer<Packet> onResponse);
    }

    private final Sender sender;

    /** A request older than this may be lost, and no longer holds back the next batch. */
    private final int timeoutTicks;

    private List<Consumer<Packet>> waiting = new ArrayList<>();

    /** Batches whose request has no response yet. */
    private final List<Batch> inFlight = new ArrayList<>();

    private static final class Batch {
        private List<Consumer<Packet>> callbacks;

        private int ticks;

        private Batch(List<Consumer<Packet>> callbacks) {
            this.callbacks = callbacks;
        }
    }

    public ReadIndexBatcher(Sender sender, int timeoutTicks) {
        this.sender = sender;
        this.timeoutTicks = timeoutTicks;
    }

    /**
     * Adds a read to the next batch.
     *
     * @param onResponse receives the leader's response or a rejection; its request id is arbitrary
     */
    public void add(Consumer<Packet> onResponse) {
        waiting.add(onResponse);
        sendIfDue();
    }

    public void tick() {
        inFlight.forEach(batch -> batch.ticks++);
        sendIfDue();
    }

    /** Resends all reads after a reconnect to the leader, because earlier requests or their responses are lost. */
    public void retryAll() {
        List<Consumer<Packet>> all = new ArrayList<>();
        for (Batch lost : inFlight) {
            all.addAll(lost.callbacks);
            lost.callbacks = List.of();
        }
        inFlight.clear();
        all.addAll(waiting);
        waiting = all;
        sendIfDue();
    }

    private void sendIfDue() {
        if (!waiting.isEmpty() && countActive() < MAX_IN_FLIGHT) {
            Batch batch = new Batch(waiting);
            waiting = new ArrayList<>(waiting.size());
            inFlight.add(batch);
            sender.send(response -> complete(batch, response));
        }
    }

    private int countActive() {
        int active = 0;
        for (Batch batch : inFlight) {
            active += batch.ticks < timeoutTicks ? 1 : 0;
        }
        return active;
    }

    private void complete(Batch batch, Packet response) {
        inFlight.remove(batch);
        batch.callbacks.forEach(callback -> callback.accept(response));
        sendIfDue();
    }
}
