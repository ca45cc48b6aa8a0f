package dev.pando.client.request;

import dev.pando.NoLeaderException;
import dev.pando.RaftException;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.internal.EventLoop;
import dev.pando.transport.Packet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Sends status and ReadIndex requests. They have no side effects, so they are retried, with failover if necessary,
 * until a response arrives or they time out. Runs on the client's event loop.
 */
public final class StatusRequests {
    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final EventLoop loop;
    private final FailoverConnection link;
    private final LongSupplier requestIds;
    private final KnownAddresses addresses;

    /** The pending requests by id, in submission order. */
    private final Map<Long, PendingRequest> open = new LinkedHashMap<>();

    /** Receives the result of a status request. Exactly one method is called, once, on the loop. */
    public interface Callback {
        void onResponse(Packet.StatusReply status);

        void onError(RaftException why);
    }

    /**
     * A pending request and its callbacks.
     *
     * @param packet builds the packet for a request id
     */
    private record PendingRequest(
            LongFunction<Packet> packet,
            Consumer<Packet> onResponse,
            Consumer<RaftException> onError,
            EventLoop.Timer limit) {}

    public StatusRequests(EventLoop loop, FailoverConnection link, LongSupplier requestIds, KnownAddresses addresses) {
        this.loop = loop;
        this.link = link;
        this.requestIds = requestIds;
        this.addresses = addresses;
    }

    public boolean isIdle() {
        return open.isEmpty();
    }

    public void requestStatus(long timeoutNanos, Callback callback) {
        ask(
                "No member reported its status within ",
                id -> new Packet.Status(id, false),
                timeoutNanos,
                answer -> callback.onResponse((Packet.StatusReply) answer),
                callback::onError);
    }

    /** Requests a commit index that covers every append acknowledged before this call (ReadIndex, §6.4). */
    public void requestReadIndex(long timeoutNanos, LongConsumer onResponse, Consumer<RaftException> onError) {
        ask(
                "No leader reported the commit index within ",
                id -> new Packet.ReadIndex(id, false, false),
                timeoutNanos,
                answer -> onResponse.accept(((Packet.ReadIndexReply) answer).index()),
                onError);
    }

    private void ask(
            String failure,
            LongFunction<Packet> packet,
            long timeoutNanos,
            Consumer<Packet> onResponse,
            Consumer<RaftException> onError) {
        long id = requestIds.getAsLong();
        EventLoop.Timer limit = loop.schedule(
                timeoutNanos,
                () -> end(
                        id,
                        () -> new NoLeaderException(
                                failure + TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + " ms." + addresses.errors())));
        open.put(id, new PendingRequest(packet, onResponse, onError, limit));
        send(id);
    }

    public void linkUp() {
        open.keySet().forEach(this::send);
    }

    public void received(Packet.StatusReply reply) {
        onResponse(reply.requestId(), reply);
    }

    public void received(Packet.ReadIndexReply reply) {
        onResponse(reply.requestId(), reply);
    }

    private void onResponse(long id, Packet answer) {
        PendingRequest request = open.remove(id);
        if (request != null) {
            request.limit.cancel();
            request.onResponse.accept(answer);
        }
    }

    public void received(Packet.Refused refused) {
        long id = refused.requestId();
        Packet.Refusal refusal = refused.refusal();
        if (!open.containsKey(id)) {
            return;
        }
        switch (refusal.code()) {
            case INVALID ->
                end(id, () -> new NoLeaderException("The member rejected the request: " + refusal.detail()));
            case CLOSED -> link.failOver(refusal.detail());
            default -> loop.schedule(RETRY_DELAY_NANOS, () -> send(id));
        }
    }

    public void close(Supplier<RaftException> why) {
        for (Long id : open.keySet().toArray(new Long[0])) {
            end(id, why);
        }
    }

    private void send(long id) {
        PendingRequest request = open.get(id);
        if (request != null) {
            link.send(request.packet.apply(id));
        }
    }

    private void end(long id, Supplier<RaftException> why) {
        PendingRequest request = open.remove(id);
        if (request != null) {
            request.limit.cancel();
            request.onError.accept(why.get());
        }
    }
}
