package dev.pando.client.request;

import dev.pando.NoLeaderException;
import dev.pando.RaftException;
import dev.pando.client.connection.ClientLoop;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.client.connection.KnownAddresses;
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
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ClientLoop loop;
    private final FailoverConnection link;
    private final LongSupplier requestIds;
    private final KnownAddresses addresses;

    /** The pending requests by id, in submission order. */
    private final Map<Long, Question> open = new LinkedHashMap<>();

    /** Receives the result of a status request. Exactly one method is called, once, on the loop. */
    public interface Asker {
        void told(Packet.StatusReply status);

        void notTold(RaftException why);
    }

    /**
     * A pending request and its callbacks.
     *
     * @param packet builds the packet for a request id
     */
    private record Question(
            LongFunction<Packet> packet,
            Consumer<Packet> told,
            Consumer<RaftException> notTold,
            ClientLoop.Timer limit) {}

    public StatusRequests(ClientLoop loop, FailoverConnection link, LongSupplier requestIds, KnownAddresses addresses) {
        this.loop = loop;
        this.link = link;
        this.requestIds = requestIds;
        this.addresses = addresses;
    }

    public boolean isIdle() {
        return open.isEmpty();
    }

    public void askStatus(long limitNanos, Asker asker) {
        ask(
                "No member reported its status within ",
                id -> new Packet.Status(id, false),
                limitNanos,
                answer -> asker.told((Packet.StatusReply) answer),
                asker::notTold);
    }

    /** Requests a commit index that covers every append acknowledged before this call (ReadIndex, §6.4). */
    public void askReadIndex(long limitNanos, LongConsumer told, Consumer<RaftException> notTold) {
        ask(
                "No leader reported the commit index within ",
                id -> new Packet.ReadIndex(id, false, false),
                limitNanos,
                answer -> told.accept(((Packet.ReadIndexReply) answer).index()),
                notTold);
    }

    private void ask(
            String failure,
            LongFunction<Packet> packet,
            long limitNanos,
            Consumer<Packet> told,
            Consumer<RaftException> notTold) {
        long id = requestIds.getAsLong();
        ClientLoop.Timer limit = loop.schedule(
                limitNanos,
                () -> end(
                        id,
                        () -> new NoLeaderException(
                                failure + TimeUnit.NANOSECONDS.toMillis(limitNanos) + " ms." + addresses.troubles())));
        open.put(id, new Question(packet, told, notTold, limit));
        send(id);
    }

    public void linkUp() {
        open.keySet().forEach(this::send);
    }

    public void received(Packet.StatusReply reply) {
        told(reply.requestId(), reply);
    }

    public void received(Packet.ReadIndexReply reply) {
        told(reply.requestId(), reply);
    }

    private void told(long id, Packet answer) {
        Question question = open.remove(id);
        if (question != null) {
            question.limit.cancel();
            question.told.accept(answer);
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
            case CLOSED -> link.moveOn(refusal.detail());
            default -> loop.schedule(AGAIN_NANOS, () -> send(id));
        }
    }

    public void close(Supplier<RaftException> why) {
        for (Long id : open.keySet().toArray(new Long[0])) {
            end(id, why);
        }
    }

    private void send(long id) {
        Question question = open.get(id);
        if (question != null) {
            link.send(question.packet.apply(id));
        }
    }

    private void end(long id, Supplier<RaftException> why) {
        Question question = open.remove(id);
        if (question != null) {
            question.limit.cancel();
            question.notTold.accept(why.get());
        }
    }
}
