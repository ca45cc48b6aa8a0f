package dev.pando.runtime.node;

import dev.pando.ClosedException;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.session.ClientConnection;
import dev.pando.runtime.session.Session;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Refusal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * What others ask of a member by way of the program that it runs in, each in a session of theirs ({@link dev.pando.ClientSession}). To the
 * node it is one more client that is connected, with many sessions; it sends again what is not answered, as clients do. Owned by the node's
 * loop.
 */
public final class SessionProxy implements Connection {
    /** A frame has room for so much, and for one payload of the largest size. */
    private static final int MAX_PACKET_BYTES = 1 << 20;

    /** What may be under way together: it is all held until it is answered. */
    private static final long MAX_BYTES = 64 << 20;

    /** Before something that was refused is sent again for the first time; what waits for others is sent when these are answered. */
    private static final long RETRY_NANOS = 20_000_000;

    /** No answer at all: it was lost on its way. */
    private static final long PATIENCE_NANOS = 1_000_000_000;

    private final RaftNode node;
    private final ClientConnection connection;
    private final EventLoop loop;
    private final EventLoop callbacks;
    private final LongSupplier random;
    private final long limitNanos;

    /** What is under way, by session. */
    private final Map<Long, List<ProxiedAppend>> underWay = new HashMap<>();

    /** Of all of it. */
    private long bytes;

    private final Map<Long, Opening> openings = new HashMap<>();

    /**
     * Who wants a session.
     *
     * @param result the index of the entry that opens it
     * @param deadlineNanos gives up then
     */
    private record Opening(long ttlMs, CompletableFuture<Long> result, long deadlineNanos) {}

    /** @param callbacks where futures complete */
    public SessionProxy(RaftNode node, EventLoop callbacks, LongSupplier random, long limitMs) {
        this.node = node;
        this.connection =
                new ClientConnection(this, (known, id) -> node.appends().detach(id, known));
        this.loop = node.loop();
        this.callbacks = callbacks;
        this.random = random;
        this.limitNanos = limitMs * 1_000_000;
    }

    /** Draws an id. Any thread. */
    public long drawSession() {
        return random.getAsLong();
    }

    /** Opens a session; gives the index of the entry that did. Any thread. */
    public CompletableFuture<Long> open(long session, long ttlMs) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        loop.execute(() -> {
            openings.put(session, new Opening(ttlMs, result, loop.nanoTime() + limitNanos));
            sendOpening(session);
        });
        return result;
    }

    private void sendOpening(long session) {
        Opening opening = openings.get(session);
        if (opening == null) {
            return;
        }
        if (node.isStopped() || loop.nanoTime() - opening.deadlineNanos() >= 0) {
            openings.remove(session);
            callbacks.execute(() -> opening.result()
                    .completeExceptionally(
                            new NoLeaderException("No leader has opened a session in time. Try again.")));
            return;
        }
        receive(new Packet.OpenSession(node.nextRequestId(), session, null, opening.ttlMs(), false));
        loop.schedule(PATIENCE_NANOS / 4, () -> sendOpening(session));
    }

    /** Sends it, again and again until it is answered for good or time is up. Any thread. */
    public void begin(ProxiedAppend relayed) {
        loop.execute(() -> {
            if (bytes > 0 && bytes + relayed.bytes() > MAX_BYTES) {
                callbacks.execute(
                        () -> relayed.fail(
                                new NotDoneException(
                                        "Too much is under way through this member; it was not sent. Try again when some is answered.")));
                return;
            }
            bytes += relayed.bytes();
            underWay.computeIfAbsent(relayed.session(), session -> new ArrayList<>())
                    .add(relayed);
            relayed.endsWith(loop.schedule(limitNanos, () -> end(relayed, () -> relayed.fail(outOfTime(relayed)))));
            send(relayed);
        });
    }

    private static OutcomeUnknownException outOfTime(ProxiedAppend relayed) {
        return new OutcomeUnknownException(
                "No answer came in time: it may have taken effect, once, or may yet." + relayed.trouble());
    }

    private static RaftException isClosed(ProxiedAppend relayed) {
        return relayed.isSent()
                ? new OutcomeUnknownException(
                        "The member was closed before it had an answer: it may have taken effect, once, or may yet."
                                + " Send the same to another one.")
                : new ClosedException("The member is closed. Ask another one.");
    }

    private void send(ProxiedAppend relayed) {
        if (node.isStopped()) {
            end(relayed, () -> relayed.fail(isClosed(relayed)));
            return;
        }
        Session session = node.sessions().get(connection.idOf(relayed.session()));
        if (session != null && relayed.isForgottenBy(session)) {
            long last = session.lastSequence();
            end(
                    relayed,
                    () -> relayed.fail(new OutcomeUnknownException("It has taken effect, once, so long ago that"
                            + " nobody knows any more what came of it: the session is at " + last + ".")));
            return;
        }
        sendAgainAfter(relayed, PATIENCE_NANOS);
        relayed.packets(MAX_PACKET_BYTES).forEach(this::receive);
    }

    private void sendAgainAfter(ProxiedAppend relayed, long nanos) {
        relayed.isSentAgainBy(loop.schedule(nanos, () -> send(relayed)));
    }

    private void receive(Packet packet) {
        node.dispatch().received(connection, RemotePrincipal.CLIENT, node.group(), connection.heard(packet));
    }

    private void end(ProxiedAppend relayed, Runnable completion) {
        if (!relayed.end()) {
            return;
        }
        bytes -= relayed.bytes();
        List<ProxiedAppend> others = underWay.get(relayed.session());
        if (others != null) {
            others.remove(relayed);
            if (others.isEmpty()) {
                underWay.remove(relayed.session());
                node.appends().detach(connection.idOf(relayed.session()), connection);
            }
        }
        callbacks.execute(completion);
    }

    /** An answer. What it leads to waits until the node is done with what it does. */
    @Override
    public boolean send(long group, Packet packet) {
        loop.execute(() -> answered(packet));
        return true;
    }

    private void answered(Packet packet) {
        if (packet instanceof Packet.SessionOpened opened) {
            Opening opening = openings.remove(opened.session());
            if (opening != null) {
                callbacks.execute(() -> opening.result().complete(opened.index()));
            }
        } else if (packet instanceof Packet.Appended run) {
            of(run.session()).forEach(relayed -> relayed.appended(run));
            endThoseAnswered(run.session());
        } else if (packet instanceof Packet.CommandResults results) {
            of(results.session()).forEach(relayed -> relayed.carriedOut(results));
            endThoseAnswered(results.session());
        } else if (packet instanceof Packet.AppendRefused refused) {
            of(refused.session()).forEach(relayed -> refused(relayed, refused));
        } // a session that could not be opened is asked for again
    }

    private List<ProxiedAppend> of(long session) {
        return List.copyOf(underWay.getOrDefault(session, List.of()));
    }

    private void endThoseAnswered(long session) {
        for (ProxiedAppend relayed : of(session)) {
            if (relayed.isAnswered()) {
                end(relayed, relayed::succeed);
            } else if (relayed.wasOutOfSequence()) {
                send(relayed); // what it waited for may have come
            }
        }
    }

    private void refused(ProxiedAppend relayed, Packet.AppendRefused refused) {
        Refusal refusal = refused.refusal();
        boolean isOfIt = refused.firstSequence() == 0 || relayed.has(refused.firstSequence());
        switch (refusal.code()) {
            case NO_SESSION ->
                end(
                        relayed,
                        () -> relayed.fail(new OutcomeUnknownException(refusal.detail()
                                + " What was sent in it before may have taken effect. Open another one.")));
            case INVALID -> {
                if (isOfIt) {
                    end(relayed, () -> relayed.fail(new NotDoneException(refusal.detail())));
                }
            }
            case HALTED ->
                end(
                        relayed,
                        () -> relayed.fail(new OutcomeUnknownException(
                                "The machines of this member have stopped; send the same to another one. "
                                        + refusal.detail())));
            default -> {
                if (isOfIt) {
                    relayed.refused(refusal);
                    sendAgainAfter(relayed, relayed.pauseNanos(RETRY_NANOS, PATIENCE_NANOS));
                }
            }
        }
    }

    @Override
    public long queuedBytes() {
        return 0;
    }

    @Override
    public String remoteAddress() {
        return "this process";
    }

    /** Nothing to close: where the node wants to be rid of a client, that has said something wrong, which this one does not. */
    @Override
    public void close() {}
}
