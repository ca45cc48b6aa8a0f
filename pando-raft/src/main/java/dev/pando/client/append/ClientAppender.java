package dev.pando.client.append;

import dev.pando.Appended;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.internal.EventLoop;
import dev.pando.internal.InflightWindow;
import dev.pando.transport.Backoff;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Refusal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Manages a client's session and its in-flight appends. It opens the session for the first payload, assigns sequence
 * numbers, and retries under the same numbers, through any member, until the payloads are committed. It also keeps the
 * session alive while the client is idle. Runs on the client's event loop.
 *
 * <p>A payload never gets a second sequence number. If the cluster has dropped the session, payloads sent in it may
 * have taken effect, so they fail with {@link OutcomeUnknownException} (§6.3).
 */
public final class ClientAppender {
    private static final int MAX_PACKET_BYTES = 256 << 10;

    /** Equals the number of a session's latest sequence numbers whose log positions every member remembers. */
    private static final int MAX_IN_FLIGHT = 1024;

    /** The limit on packets in flight. Further payloads wait and so form batches without a timer. */
    private static final int MAX_PACKETS_IN_FLIGHT = 16;

    private static final long QUEUE_FULL_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long INITIAL_RESPONSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_RESPONSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(8);
    private static final long FAILOVER_AFTER_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long HALTED_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Members cache this many bytes of results per session, so the results in flight should not exceed it. */
    private static final int MAX_RESULT_BYTES_IN_FLIGHT = 1 << 20;

    /** The overhead that members count for each cached result. */
    private static final int RESULT_OVERHEAD_BYTES = 128;

    private static final String RESULT_LOST =
            "The command took effect once, but its result is no longer cached or is too large to send to a client.";

    private final EventLoop loop;
    private final FailoverConnection link;
    private final RandomGenerator random;
    private final LongSupplier requestIds;
    private final AppendCompleter completer;
    private final Backoff backoff;
    private final long ttlMs;

    /** Appends that have no sequence number yet, in call order. */
    private final ArrayDeque<ClientAppend> waiting = new ArrayDeque<>();

    private final InflightWindow<ClientAppend> window = new InflightWindow<>(MAX_PACKET_BYTES, this::hasCapacity);

    /** For each packet that is sent and not fully acknowledged, the sequence number after its last append. */
    private final ArrayDeque<Long> packetEnds = new ArrayDeque<>();

    private long session;

    /** Whether the cluster has confirmed the session. Stays true until the session is found to be gone. */
    private boolean isOpen;

    /** The index of the entry that opened the session; valid only while it is open. */
    private long openedIndex;

    /** The id of the latest request to open the session. */
    private long openRequest;

    /** Set while sending is paused after a rejection or a failed send. */
    private EventLoop.@Nullable Timer backoffTimer;

    /** Runs while a response is due. When it fires, unacknowledged appends are retried. */
    private EventLoop.@Nullable Timer responseTimer;

    private long responseTimeoutNanos = INITIAL_RESPONSE_TIMEOUT_NANOS;

    /** Set after a failure: only one packet may be in flight until it is acknowledged. */
    private boolean isProbing;

    /** The time of the last progress: an acknowledgement, a new connection, or the end of an idle period. */
    private long progressNanos;

    /** An estimate of the result size (a decaying maximum), which limits the number of commands in flight. */
    private long resultBytes;

    /** Why the last member used does not apply commands; empty if no halt is known. */
    private volatile String haltReason = "";

    private final SessionKeepAlive keepAlive;

    /**
     * @param requestIds supplies request ids that are unique on the connection
     * @param ttlMs how long the session may be idle before it expires, in replicated time
     */
    public ClientAppender(
            EventLoop loop,
            FailoverConnection link,
            RandomGenerator random,
            LongSupplier requestIds,
            AppendCompleter completer,
            long ttlMs) {
        this.loop = loop;
        this.link = link;
        this.random = random;
        this.requestIds = requestIds;
        this.completer = completer;
        this.backoff = new Backoff(Duration.ofMillis(10), Duration.ofMillis(100), random);
        this.ttlMs = ttlMs;
        this.keepAlive = new SessionKeepAlive(loop, ttlMs, new SessionKeepAlive.Session() {
            @Override
            public void renew(boolean isRetry) {
                renewSession(isRetry);
            }

            @Override
            public void lost() {
                forgetIdleSession();
            }
        });
        newSession();
    }

    private boolean isIdle() {
        return waiting.isEmpty() && window.isEmpty();
    }

    /** Returns whether there is something to send or a response is due. */
    public boolean needsConnection() {
        return !isIdle() || keepAlive.isDue();
    }

    /** Queues an append behind all earlier ones. {@link #proceed} sends it. */
    public void add(ClientAppend append) {
        if (isIdle()) {
            progressNanos = loop.nanoTime();
        }
        waiting.add(append);
    }

    /** Removes a withdrawn append from the queue, if it is still there. */
    public void forget(ClientAppend append) {
        waiting.remove(append);
    }

    /** Called when a member is connected. Sends or resends everything that the member may not have. */
    public void onConnected() {
        if (keepAlive.isDue()) {
            renewSession(false);
        }
        progressNanos = loop.nanoTime();
        isProbing = !window.isEmpty();
        retryAll();
    }

    public void onDisconnected() {
        stopTimers();
    }

    /** Sends as much as the current limits allow. */
    public void proceed() {
        if (isIdle() || backoffTimer != null || !link.isUp()) {
            return;
        }
        if (!isOpen) {
            if (responseTimer == null) {
                openSession();
            }
            return;
        }
        while (backoffTimer == null && packetEnds.size() < (isProbing ? 1 : MAX_PACKETS_IN_FLIGHT)) {
            Packet.Append packet = window.nextPacket(session, openedIndex, waiting);
            if (packet == null) {
                return;
            }
            if (!link.send(packet)) {
                backOffFor(QUEUE_FULL_RETRY_NANOS);
                return;
            }
            packetEnds.add(window.sent(packet));
            if (responseTimer == null) {
                startResponseTimer();
            }
        }
    }

    public void received(Packet.SessionOpened opened) {
        if (opened.session() == session && !isOpen) {
            isOpen = true;
            openedIndex = opened.index();
            keepAlive.start();
            madeProgress();
            proceed();
        }
    }

    /** Handles the rejection of the request to open the session, and ignores other rejections. */
    public void received(Packet.Refused refused) {
        if (refused.requestId() != openRequest || isOpen) {
            return;
        }
        Refusal refusal = refused.refusal();
        if (refusal.code() == Refusal.Code.INVALID) {
            stopTimers();
            failWaiting(append -> new NotDoneException("Could not open a client session: " + refusal.detail()));
        } else {
            retryLater(refusal);
        }
    }

    public void received(Packet.Appended run) {
        if (run.session() != session) {
            return;
        }
        keepAlive.recordActivity();
        long from = Math.max(run.firstSequence(), window.first());
        long to = Math.min(run.firstSequence() + run.count(), window.first() + window.size());
        boolean hasProgress = false;
        for (long sequence = from; sequence < to; sequence++) {
            ClientAppend append = window.get(sequence);
            if (append != null && append.machine() == 0) {
                window.remove(sequence);
                completer.succeed(append, new Appended(run.firstIndex() + sequence - run.firstSequence(), run.term()));
                hasProgress = true;
            }
        }
        if (hasProgress) {
            onAcknowledged();
        }
    }

    public void received(Packet.CommandResults results) {
        if (results.session() != session) {
            return;
        }
        keepAlive.recordActivity();
        boolean hasProgress = false;
        long sequence = results.firstSequence();
        for (byte[] outcome : results.outcomes()) {
            hasProgress |= completeCommand(sequence, outcome);
            sequence++;
        }
        if (hasProgress) {
            haltReason = "";
            onAcknowledged();
        }
    }

    private boolean completeCommand(long sequence, byte[] outcome) {
        if (!(window.get(sequence) instanceof ClientCommand command)) {
            return false;
        }
        window.remove(sequence);
        resultBytes = Math.max(outcome.length, resultBytes - resultBytes / 64);
        if (outcome.length == 0) {
            completer.fail(command, new OutcomeUnknownException(RESULT_LOST));
        } else {
            completer.succeed(command, outcome);
        }
        return true;
    }

    private void onAcknowledged() {
        while (!packetEnds.isEmpty() && packetEnds.getFirst() <= window.first()) {
            packetEnds.removeFirst();
        }
        madeProgress();
        proceed();
    }

    public void received(Packet.AppendRefused refused) {
        // The sequence number is ignored: a packet may have been partly accepted, and 0 means all outstanding appends.
        if (refused.session() != session) {
            return;
        }
        Refusal refusal = refused.refusal();
        if (window.isEmpty()) {
            if (refusal.code() == Refusal.Code.NO_SESSION) {
                forgetIdleSession();
            }
            return;
        }
        switch (refusal.code()) {
            case NO_SESSION -> abandonSession("The cluster no longer has this client's session: " + refusal.detail());
            case INVALID -> abandonSession("The cluster rejected the append: " + refusal.detail());
            case HALTED -> failOverAfterHalt(refusal.detail());
            default -> retryLater(refusal);
        }
    }

    /** Returns why pending commands are stalled, for error messages; empty if unknown. Thread-safe. */
    public String whyHalted() {
        return haltReason;
    }

    /** Fails over because this member's state machines have halted. Backs off first, since all may have halted. */
    private void failOverAfterHalt(String why) {
        haltReason = " " + why;
        if (backoffTimer == null) {
            stopResponseTimer();
            backoffTimer = loop.schedule(HALTED_BACKOFF_NANOS, () -> {
                backoffTimer = null;
                if (window.isEmpty()) {
                    proceed(); // sends appends that were queued during the back-off
                } else {
                    link.failOver(why);
                }
            });
        }
    }

    public void close(String why) {
        stopTimers();
        keepAlive.stop();
        failSent(append -> new OutcomeUnknownException(
                why + " The request was sent and may still be committed, so a retry may duplicate it."));
        failWaiting(append -> new NotDoneException(why + " The request was not sent."));
    }

    private void openSession() {
        openRequest = requestIds.getAsLong();
        link.send(new Packet.OpenSession(openRequest, session, null, ttlMs, false));
        startResponseTimer();
    }

    /** Sends a renewal even if appends are in flight, because their acknowledgements may refer to old entries. */
    private void renewSession(boolean isRetry) {
        if (isRetry && window.isEmpty() && link.isUp() && isStalled()) {
            link.failOver("The member did not renew this client's session.");
        }
        link.ensureConnected();
        link.send(new Packet.Append(session, openedIndex, 0, false, 0, List.of()));
    }

    /** Replaces an idle session. No append is in doubt, so no caller is notified; later appends use the new one. */
    private void forgetIdleSession() {
        if (isOpen && window.isEmpty()) {
            window.reset();
            newSession();
            proceed();
        }
    }

    /** Returns whether the next queued append may get a sequence number. */
    private boolean hasCapacity() {
        ClientAppend next = waiting.peek();
        boolean doResultsFit = next == null
                || next.machine() == 0
                || window.isEmpty()
                || window.size() * (resultBytes + RESULT_OVERHEAD_BYTES) < MAX_RESULT_BYTES_IN_FLIGHT;
        return window.size() < MAX_IN_FLIGHT && doResultsFit;
    }

    private void madeProgress() {
        progressNanos = loop.nanoTime();
        responseTimeoutNanos = INITIAL_RESPONSE_TIMEOUT_NANOS;
        isProbing = false;
        backoff.reset();
        stopResponseTimer();
        if (!window.isEmpty()) {
            startResponseTimer();
        }
    }

    /**
     * Retries from the first unacknowledged append after a back-off, or fails over if this member is closed or makes no
     * progress.
     */
    private void retryLater(Refusal refusal) {
        if (backoffTimer != null) {
            return;
        }
        if (refusal.code() == Refusal.Code.CLOSED || isStalled()) {
            link.failOver(refusal.detail());
            return;
        }
        stopResponseTimer();
        isProbing = true;
        rewind();
        backOffFor(backoff.nextDelayNanos());
    }

    private boolean isStalled() {
        return link.isOverdue(progressNanos, FAILOVER_AFTER_NANOS);
    }

    private void retryAll() {
        stopTimers();
        rewind();
        proceed();
    }

    private void rewind() {
        window.rewind();
        packetEnds.clear();
    }

    private void backOffFor(long nanos) {
        backoffTimer = loop.schedule(nanos, () -> {
            backoffTimer = null;
            proceed();
        });
    }

    private void startResponseTimer() {
        responseTimer = loop.schedule(responseTimeoutNanos, () -> {
            responseTimer = null;
            onResponseTimeout();
        });
    }

    /** Handles a response timeout on a live connection: the request was lost beyond the member, or is slow. */
    private void onResponseTimeout() {
        if (link.queuedBytes() > 0) {
            startResponseTimer();
        } else if (isStalled()) {
            link.failOver("The member did not respond to an append within "
                    + TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - progressNanos) + " ms.");
        } else {
            responseTimeoutNanos = Math.min(MAX_RESPONSE_TIMEOUT_NANOS, 2 * responseTimeoutNanos);
            isProbing = true;
            retryAll();
        }
    }

    private void stopResponseTimer() {
        if (responseTimer != null) {
            responseTimer.cancel();
            responseTimer = null;
        }
    }

    private void stopTimers() {
        stopResponseTimer();
        if (backoffTimer != null) {
            backoffTimer.cancel();
            backoffTimer = null;
        }
    }

    /** Abandons the session. Appends sent in it cannot be retried and fail; unsent ones continue in a new session. */
    private void abandonSession(String why) {
        stopTimers();
        FailoverConnection.Peer peer = link.peer();
        int maxEntryBytes = peer == null ? Integer.MAX_VALUE : peer.maxEntryBytes();
        failSent(append -> append.payload().length > maxEntryBytes
                ? ClientAppend.tooLarge(append.payload().length, maxEntryBytes)
                : new OutcomeUnknownException(why
                        + " The request was sent and may have been committed earlier, so a retry may duplicate it."));
        newSession();
        proceed();
    }

    private void failSent(Function<ClientAppend, RaftException> why) {
        packetEnds.clear();
        for (ClientAppend append : window.reset()) {
            completer.fail(append, why.apply(append));
        }
    }

    private void failWaiting(Function<ClientAppend, RaftException> why) {
        for (ClientAppend append = waiting.poll(); append != null; append = waiting.poll()) {
            if (append.withdraw()) {
                completer.fail(append, why.apply(append));
            }
        }
    }

    private void newSession() {
        do {
            session = random.nextLong();
        } while (session == 0);
        isOpen = false;
        openRequest = 0;
        keepAlive.stop();
    }
}
