package dev.pando.runtime.node;

import dev.pando.ClosedException;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.internal.Failures;
import dev.pando.internal.command.ResultChunks;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.authorization.RemotePrincipal;
import dev.pando.runtime.session.ClientConnection;
import dev.pando.runtime.session.Session;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Refusal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Submits appends that the embedding application makes on behalf of its own clients, each in a {@link
 * dev.pando.ClientSession}. The node sees the proxy as one client connection with many sessions. Like any client, the
 * proxy retries requests that get no response. Runs on the node's event loop.
 */
public final class SessionProxy implements Connection {
    /** A frame can hold this many bytes, and also a single payload of the maximum size. */
    private static final int MAX_PACKET_BYTES = 1 << 20;

    /** The limit on in-flight bytes. Every payload is kept in memory until its append completes. */
    private static final long MAX_BYTES = 64 << 20;

    /**
     * The initial back-off after a rejection. An append that waits for earlier appends is resent as soon as they
     * complete.
     */
    private static final long RETRY_NANOS = 20_000_000;

    /** A request with no response after this time is considered lost and is resent. */
    private static final long RESEND_TIMEOUT_NANOS = 1_000_000_000;

    private final RaftNode node;
    private final ClientConnection connection;
    private final EventLoop loop;
    private final EventLoop callbacks;
    private final LongSupplier random;
    private final long timeoutNanos;

    /** In-flight appends, by session. */
    private final Map<Long, List<ProxiedAppend>> inFlight = new HashMap<>();

    /** The total size of the in-flight appends. */
    private long bytes;

    private final Map<Long, Opening> openings = new HashMap<>();
    private final ResultChunks chunks = new ResultChunks();

    /**
     * A pending request to open a session.
     *
     * @param result completes with the index of the entry that opens the session
     * @param deadlineNanos the time at which the request times out
     */
    private record Opening(long requestId, long ttlMs, CompletableFuture<Long> result, long deadlineNanos) {}

    /** @param callbacks the event loop on which futures complete */
    public SessionProxy(RaftNode node, EventLoop callbacks, LongSupplier random, long timeoutMs) {
        this.node = node;
        this.connection = new ClientConnection(
                this, (known, id) -> node.components().appends.detach(id, known));
        this.loop = node.loop();
        this.callbacks = callbacks;
        this.random = random;
        this.timeoutNanos = timeoutMs * 1_000_000;
    }

    /** May be called from any thread. */
    public long newSessionId() {
        return random.getAsLong();
    }

    /** Opens a session, and completes the result with the index of the entry that opened it. Called by any thread. */
    public void open(long session, long ttlMs, CompletableFuture<Long> result) {
        loop.execute(() -> {
            openings.put(session, new Opening(node.nextRequestId(), ttlMs, result, loop.nanoTime() + timeoutNanos));
            sendOpening(session);
        });
    }

    private void sendOpening(long session) {
        Opening opening = openings.get(session);
        if (opening == null) {
            return;
        }
        if (node.isStopped() || loop.nanoTime() - opening.deadlineNanos() >= 0) {
            openings.remove(session);
            RaftException failure = node.isStopped()
                    ? memberClosed(node.stopCause())
                    : new NoLeaderException("No leader opened the session before the timeout. Try again.");
            callbacks.execute(() -> opening.result().completeExceptionally(failure));
            return;
        }
        sendToNode(new Packet.OpenSession(opening.requestId(), session, null, opening.ttlMs(), false));
        loop.schedule(RESEND_TIMEOUT_NANOS / 4, () -> sendOpening(session));
    }

    /**
     * Sends the append and retries until it succeeds, fails permanently or times out. May be called from any thread.
     */
    public void begin(ProxiedAppend append) {
        loop.execute(() -> {
            if (bytes > 0 && bytes + append.bytes() > node.budgets().pending().limit(MAX_BYTES)) {
                callbacks.execute(() -> append.fail(
                        new NotDoneException("Too much data is in flight through this member; the request was"
                                + " not sent. Retry after earlier requests complete.")));
                return;
            }
            addBytes(append.bytes());
            inFlight.computeIfAbsent(append.session(), session -> new ArrayList<>())
                    .add(append);
            append.setDeadlineTimer(loop.schedule(timeoutNanos, () -> fail(append, timeoutFailure(append))));
            send(append);
        });
    }

    /**
     * Passes a copy of a session's applied state to a consumer, on the callback loop. The state is empty if the session
     * is not open here. May be called from any thread.
     */
    public void lookUp(long session, long opened, Consumer<Optional<Session>> consumer) {
        loop.execute(() -> {
            Optional<Session> found = Optional.ofNullable(
                            node.components().sessions.get(connection.idOf(session)))
                    .filter(known -> known.openedIndex() == opened)
                    .map(Session::copy);
            callbacks.execute(() -> consumer.accept(found));
        });
    }

    private static OutcomeUnknownException timeoutFailure(ProxiedAppend append) {
        return new OutcomeUnknownException(
                "The request timed out and may or may not take effect. If you retry it in the same session with"
                        + " the same sequence number, it takes effect at most once." + append.lastRejection());
    }

    /** Returns the error for a request that was sent before the member stopped. */
    public static OutcomeUnknownException closedInFlight(@Nullable Throwable stopCause) {
        return new OutcomeUnknownException(Failures.withStopCause(
                "The member was closed before the request completed. It may have taken effect or"
                        + " may still do so, at most once. Send the same request to another member.",
                stopCause));
    }

    public static ClosedException memberClosed(@Nullable Throwable stopCause) {
        return Failures.closed("The member is closed. Use another member.", stopCause);
    }

    private void send(ProxiedAppend append) {
        if (node.isStopped()) {
            fail(append, append.isSent() ? closedInFlight(node.stopCause()) : memberClosed(node.stopCause()));
            return;
        }
        if (append.isClose() && node.configuration().level() < FeatureLevel.SESSION_CLOSE) {
            finish(append, append::succeed); // the session is left to expire
            return;
        }
        Session session = node.components().sessions.get(connection.idOf(append.session()));
        if (session != null && append.isTooOldFor(session)) {
            long last = session.lastSequence();
            fail(
                    append,
                    new OutcomeUnknownException(
                            "A request with this sequence number took effect exactly once, but too long ago to know"
                                    + " its content or result: the session has reached sequence number " + last + "."));
            return;
        }
        retryAfter(append, RESEND_TIMEOUT_NANOS);
        append.packets(MAX_PACKET_BYTES).forEach(this::sendToNode);
    }

    private void retryAfter(ProxiedAppend append, long nanos) {
        append.setRetryTimer(loop.schedule(nanos, () -> send(append)));
    }

    private void sendToNode(Packet packet) {
        node.components()
                .packetRouter
                .received(connection, RemotePrincipal.CLIENT, node.group(), connection.fromClient(packet));
    }

    private void fail(ProxiedAppend append, RaftException cause) {
        finish(append, () -> append.fail(cause));
    }

    private void finish(ProxiedAppend append, Runnable completion) {
        if (!append.finish()) {
            return;
        }
        addBytes(-append.bytes());
        List<ProxiedAppend> others = inFlight.get(append.session());
        if (others != null) {
            others.remove(append);
            if (others.isEmpty()) {
                inFlight.remove(append.session());
                node.components().appends.detach(connection.idOf(append.session()), connection);
            }
        }
        callbacks.execute(completion);
    }

    /** Receives a response from the node. Handling is deferred until the node finishes its current task. */
    @Override
    public boolean send(long group, Packet packet) {
        loop.execute(() -> onResponse(packet));
        return true;
    }

    private void onResponse(Packet packet) {
        if (packet instanceof Packet.SessionOpened opened) {
            Opening opening = openings.remove(opened.session());
            if (opening != null) {
                callbacks.execute(() -> opening.result().complete(opened.index()));
            }
        } else if (packet instanceof Packet.Appended run) {
            inFlightOf(run.session()).forEach(append -> append.appended(run));
            finishCompleted(run.session());
        } else if (packet instanceof Packet.CommandResults results) {
            inFlightOf(results.session()).forEach(append -> append.applied(results));
            finishCompleted(results.session());
        } else if (packet instanceof Packet.ResultChunk chunk) {
            Packet.CommandResults results = chunks.add(chunk);
            if (results != null) {
                onResponse(results);
            }
        } else if (packet instanceof Packet.AppendRefused rejected) {
            inFlightOf(rejected.session()).forEach(append -> rejected(append, rejected));
        } else if (packet instanceof Packet.Refused refused && refused.refusal().code() == Refusal.Code.INVALID) {
            failOpening(refused);
        } // after any other rejection, a request to open a session is retried by its timer
    }

    private void failOpening(Packet.Refused refused) {
        openings.values().removeIf(opening -> {
            boolean isRejected = opening.requestId() == refused.requestId();
            if (isRejected) {
                callbacks.execute(() -> opening.result()
                        .completeExceptionally(new NotDoneException("Could not open a client session: "
                                + refused.refusal().detail())));
            }
            return isRejected;
        });
    }

    private List<ProxiedAppend> inFlightOf(long session) {
        return List.copyOf(inFlight.getOrDefault(session, List.of()));
    }

    private void finishCompleted(long session) {
        for (ProxiedAppend append : inFlightOf(session)) {
            if (append.isComplete()) {
                finish(append, append::succeed);
            } else if (append.wasOutOfSequence()) {
                send(append); // the preceding appends may have completed
            }
        }
    }

    private void rejected(ProxiedAppend append, Packet.AppendRefused rejected) {
        Refusal reason = rejected.refusal();
        boolean concernsAppend = rejected.firstSequence() == 0 || append.contains(rejected.firstSequence());
        switch (reason.code()) {
            case NO_SESSION -> {
                if (append.isClose()) {
                    finish(append, append::succeed);
                } else {
                    fail(
                            append,
                            new OutcomeUnknownException(reason.detail()
                                    + " Requests already sent in this session may have taken effect. Open a"
                                    + " new session."));
                }
            }
            case INVALID -> {
                if (concernsAppend) {
                    fail(
                            append,
                            append.isInDoubt()
                                    ? new OutcomeUnknownException(
                                            reason.detail() + " An earlier attempt may have taken effect.")
                                    : new NotDoneException(reason.detail()));
                }
            }
            case HALTED ->
                fail(
                        append,
                        new OutcomeUnknownException(
                                "The state machine has halted on this member. Send the same request to another member. "
                                        + reason.detail()));
            default -> {
                if (concernsAppend) {
                    append.rejected(reason);
                    retryAfter(append, append.backoffNanos(RETRY_NANOS, RESEND_TIMEOUT_NANOS));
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

    /** Does nothing. The node only closes a client that violates the protocol, which this proxy never does. */
    @Override
    public void close() {}

    private void addBytes(long more) {
        node.budgets().pending().changed(bytes, bytes + more);
        bytes += more;
    }
}
