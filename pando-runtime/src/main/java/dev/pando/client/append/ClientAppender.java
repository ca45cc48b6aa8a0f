package dev.pando.client.append;

import dev.pando.AccessDeniedException;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.client.connection.ClientTimeout;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.internal.command.CallShedder;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.internal.command.InflightWindow;
import dev.pando.internal.command.ResultChunks;
import dev.pando.internal.command.SendQueue;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Refusal;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Sends a client's appends. It opens a session for the first payload, assigns sequence numbers, and retries under the
 * same numbers, through any member, until the payloads are committed. A payload gets a second sequence number only if
 * it provably never entered the log under the first (see {@link RejectedSession}).
 *
 * <p>{@link VersionGate}, {@link ServicePacer} and {@link CommandLimit} decide when a queued command may be sent, and
 * {@link AppendResults} interprets the responses. Runs on the client's event loop.
 */
public final class ClientAppender {
    private static final int MAX_PACKET_BYTES = 256 << 10;

    /** Equals the number of a session's latest sequence numbers whose log positions every member remembers. */
    private static final int MAX_IN_FLIGHT = 1024;

    /** The limit on packets in flight. Further payloads wait and so form batches without a timer. */
    private static final int MAX_PACKETS_IN_FLIGHT = 16;

    /** So many waiting commands are worth a packet beyond that limit. */
    private static final int FULL_BATCH = 24;

    private static final long QUEUE_FULL_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long HALTED_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final EventLoop loop;
    private final FailoverConnection link;
    private final AppendCompleter completer;
    private final AppendSession session;
    private final SessionKeepAlive keepAlive;
    private final RetryPacer pacer;
    private final HaltFailover halts;
    private final ServicePacer services;
    private final VersionGate versions;
    private final AppendResults results;
    private final CommandLimit commands = new CommandLimit();
    private final ResultChunks chunks = new ResultChunks();

    /** Appends that have no sequence number yet. */
    private final SendQueue<ClientAppend> waiting = new SendQueue<>();

    private final InflightWindow<ClientAppend> window = new InflightWindow<>(MAX_PACKET_BYTES, this::hasCapacity);
    private final RejectedSession rejections = new RejectedSession(window);

    /** For each packet that is sent and not fully acknowledged, the sequence number after its last append. */
    private final ArrayDeque<Long> packetEnds = new ArrayDeque<>();

    /** Set while a rejected session waits for late responses. */
    private EventLoop.@Nullable Timer settleTimer;

    private boolean isHoldingNewAppends;

    /**
     * @param requestIds supplies request ids that are unique on the connection
     * @param ttlMs how long the session may be idle before it expires, in replicated time
     * @param renewsIdleSession if false, an idle session is closed instead of renewed, so that its group can quiesce
     * @param levelFetcher asks a member for the level and versions, until one responds or the client is closed
     */
    public ClientAppender(
            EventLoop loop,
            FailoverConnection link,
            RandomGenerator random,
            LongSupplier requestIds,
            AppendCompleter completer,
            long ttlMs,
            boolean renewsIdleSession,
            BiConsumer<Consumer<Packet.StatusReply>, Consumer<RaftException>> levelFetcher) {
        this.loop = loop;
        this.link = link;
        this.completer = completer;
        this.session = new AppendSession(loop, link, random, requestIds, ttlMs);
        this.pacer = new RetryPacer(loop, link, random, this::rewind, this::proceed);
        this.halts = new HaltFailover(loop, link);
        this.services = new ServicePacer(loop, window, MAX_IN_FLIGHT, new Backlog());
        this.versions = new VersionGate(waiting, completer, levelFetcher, this::proceed);
        this.results = new AppendResults(loop, window, completer, halts, services, commands);
        this.keepAlive = new SessionKeepAlive(loop, ttlMs, new SessionKeepAlive.Session() {
            @Override
            public void renew(boolean isRetry) {
                if (renewsIdleSession || !isIdle()) {
                    renewSession(isRetry);
                } else {
                    replaceSession();
                }
            }

            @Override
            public void lost() {
                if (window.isEmpty()) {
                    replaceSession();
                }
            }
        });
    }

    private boolean isIdle() {
        return waiting.isEmpty() && window.isEmpty();
    }

    /** Returns whether there is something to send or a response is due. */
    public boolean needsConnection() {
        return !isIdle() || keepAlive.isDue();
    }

    /** Queues an append. {@link #proceed} sends it. */
    public void add(ClientAppend append) {
        if (append.isWithdrawn()) {
            return; // forget() may already have run
        }
        if (isIdle()) {
            pacer.becameBusy();
            commands.becameBusy(loop.nanoTime());
        }
        services.queued(append);
        waiting.add(append);
    }

    /** See {@link CallShedder#start}. Called on the caller's thread. */
    public void startCall(ClientAppend append, long timeoutNanos) {
        services.startCall(append, timeoutNanos);
    }

    private final class Backlog implements CallShedder.Sender<ClientAppend> {
        @Override
        public SendQueue<ClientAppend> unsent() {
            return waiting;
        }

        @Override
        public void reject(List<ClientAppend> rejected, String reason) {
            rejected.forEach(append -> completer.failUnsent(append, CommandOutcome.failureFor(reason)));
            completer.flush();
        }

        @Override
        public void update(Packet.Append.Timeouts timeouts) {
            session.sendTimeouts(timeouts);
        }
    }

    public boolean hasAppendsInFlight() {
        return !window.isEmpty();
    }

    /** Returns the number of appends in flight whose callers have not given up. */
    int awaitedInFlight() {
        int count = 0;
        for (long sequence = window.first(); sequence < window.first() + window.size(); sequence++) {
            ClientAppend append = window.get(sequence);
            if (append != null && !append.result().isDone()) {
                count++;
            }
        }
        return count;
    }

    /** Fails the appends that were not sent, because the client is closing. Those in flight continue. */
    public void failUnsent(String why) {
        completer.failAllUnsent(waiting, why + " The request was not sent.", NotDoneException::new);
    }

    /** While held, no further append gets a sequence number. Afterwards, {@link #proceed} sends them. */
    public void holdNewAppends(boolean isHeld) {
        isHoldingNewAppends = isHeld;
    }

    /** Fails the queued appends above a size limit that was unknown when they were made. */
    public void failLargerThan(int maxEntryBytes) {
        for (Iterator<ClientAppend> queued = waiting.iterator(); queued.hasNext(); ) {
            ClientAppend append = queued.next();
            if (append.payload().length > maxEntryBytes) {
                queued.remove();
                if (append.withdraw()) {
                    completer.fail(append, ClientAppend.tooLarge(append.payload().length, maxEntryBytes));
                }
            }
        }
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
        pacer.connected(!window.isEmpty());
    }

    public void onDisconnected() {
        pacer.stop();
        halts.onDisconnected();
        session.stopWaiting();
    }

    /** Sends as much as the current limits allow. */
    public void proceed() {
        if (isIdle() || pacer.isBackingOff() || !link.isUp()) {
            return;
        }
        if (!session.isOpen()) {
            if (!pacer.isResponseDue()) {
                session.sendOpen();
                pacer.expectResponse();
            }
            return;
        }
        gatherPackets();
        link.flush();
    }

    private void gatherPackets() {
        while (packetEnds.size() < packetLimit()) {
            Packet.Append packet = window.nextPacket(session.id(), session.openedIndex(), waiting);
            if (packet == null) {
                return;
            }
            if (isTooLargeForConnection(packet)) {
                rejections.cannotSend(
                        packet, Objects.requireNonNull(link.peer()).maxAppendBytes());
                settleIfOver();
                return;
            }
            if (!link.gather(packet)) {
                pacer.backOff(QUEUE_FULL_RETRY_NANOS, this::proceed);
                return;
            }
            rejections.sent(packet);
            packetEnds.add(window.sent(packet));
            pacer.expectResponse();
        }
    }

    /** Returns whether a payload that another member's limit allowed cannot be retried through this member. */
    private boolean isTooLargeForConnection(Packet.Append packet) {
        int maxEntryBytes = Objects.requireNonNull(link.peer()).maxEntryBytes();
        return packet.payloads().get(0).length > Packet.Query.maxBytes(maxEntryBytes);
    }

    /** Small packets in flight must not delay an urgent command, or a whole batch, by a round trip. */
    private int packetLimit() {
        if (pacer.isProbing() && !mayHoldUpRenewal()) {
            return 1;
        }
        ClientAppend next = waiting.peek();
        boolean isDue = next instanceof ClientCommand && (next.isUrgent() || waiting.size() >= FULL_BATCH);
        return isDue && window.bytes() < MAX_PACKETS_IN_FLIGHT * MAX_PACKET_BYTES
                ? 4 * MAX_PACKETS_IN_FLIGHT
                : MAX_PACKETS_IN_FLIGHT;
    }

    /** A service's command may be waiting for its turn, which the leader moves up only if it receives the renewal. */
    private boolean mayHoldUpRenewal() {
        return pacer.hasTimedOut() && services.mayHoldUpLock();
    }

    public void received(Packet.SessionOpened opened) {
        if (session.opens(opened)) {
            keepAlive.start();
            pacer.madeProgress(false);
            proceed();
        }
    }

    /** Handles the rejection of the request to open the session, and ignores other rejections. */
    public void received(Packet.Refused refused) {
        if (!session.isRejectedBy(refused)) {
            return;
        }
        Refusal refusal = refused.refusal();
        if (refusal.code() == Refusal.Code.INVALID) {
            pacer.stop();
            completer.failAllUnsent(
                    waiting, "Could not open a client session: " + refusal.detail(), NotDoneException::new);
        } else if (refusal.code() == Refusal.Code.DENIED) {
            pacer.stop();
            completer.failAllUnsent(
                    waiting, refusal.detail() + " Changing data needs the role 'write'.", AccessDeniedException::new);
        } else {
            pacer.retryLater(refusal);
        }
    }

    public void received(Packet.Appended run) {
        if (run.session() != session.id()) {
            return;
        }
        keepAlive.recordActivity();
        boolean hasProgress = results.complete(run);
        if (hasProgress) {
            onAcknowledged(window.first());
        }
    }

    public void received(Packet.CommandResults run) {
        if (run.session() != session.id()) {
            return;
        }
        keepAlive.recordActivity();
        boolean hasProgress = results.complete(run);
        if (hasProgress) {
            long end = run.firstSequence() + run.outcomes().size();
            onAcknowledged(Math.max(end, window.first()));
        }
    }

    public void received(Packet.ResultChunk chunk) {
        if (!window.isEmpty()) {
            pacer.madeProgress(true);
        }
        Packet.CommandResults run = chunks.add(chunk);
        if (run != null) {
            received(run);
        }
    }

    /** @param committedEnd the sequence number before which all appends are known to be in the log */
    private void onAcknowledged(long committedEnd) {
        while (!packetEnds.isEmpty() && packetEnds.getFirst() <= committedEnd) {
            packetEnds.removeFirst();
        }
        pacer.madeProgress(!window.isEmpty());
        rejections.acknowledged();
        settleIfOver();
        proceed();
    }

    public void received(Packet.AppendRefused refused) {
        if (refused.session() != session.id()) {
            return;
        }
        rejections.received(refused);
        Refusal refusal = refused.refusal();
        if (!settleIfOver() && !window.isEmpty()) {
            if (refusal.code() == Refusal.Code.HALTED) {
                failOverAfterHalt(refusal.detail());
            } else if (refusal.code() != Refusal.Code.INVALID) {
                pacer.retryLater(refusal);
            }
        }
    }

    /** Returns why pending commands are stalled, for error messages; empty if unknown. Thread-safe. */
    public String whyHalted() {
        return results.whyHalted();
    }

    /**
     * Fails over from a member that cannot apply commands. Backs off first, since that may hold for all members.
     */
    private void failOverAfterHalt(String why) {
        results.recordHalt(why);
        pacer.suspend(HALTED_BACKOFF_NANOS, () -> {
            if (window.isEmpty()) {
                proceed(); // sends appends that were queued during the back-off
            } else {
                link.failOver(why);
            }
        });
    }

    /** Fails all pending appends. Afterwards, only {@link #endSession} and the calls that it names are allowed. */
    public void close(String why) {
        failAll(why, NotDoneException::new);
    }

    /** Fails all pending appends, with this exception unless they are in doubt. Later ones use a new session. */
    public void abandon(RaftException why) {
        failAll(String.valueOf(why.getMessage()), message -> why);
        replaceSession();
    }

    private void failAll(String why, Function<String, RaftException> notDone) {
        pacer.stop();
        halts.onDisconnected();
        keepAlive.stop();
        stopSettleTimer();
        boolean isInDoubt = true;
        for (ClientAppend append : window.reset()) {
            isInDoubt &= append.mayBeInLog();
            completer.fail(
                    append,
                    isInDoubt
                            ? new OutcomeUnknownException(why
                                    + " The request was sent and may still be committed, so a retry may duplicate it.")
                            : notDone.apply(why + " The request was not accepted."));
        }
        completer.failAllUnsent(waiting, why + " The request was not sent.", notDone);
    }

    /**
     * Asks the cluster to end the session of a closed appender. Runs the task after a short timeout at the latest, or
     * when {@link #receivedAfterClose} or {@link #onDisconnected} ends the wait.
     */
    public void endSession(Runnable then) {
        session.end(then);
    }

    public void receivedAfterClose(Packet packet) {
        if (packet instanceof Packet.AppendRefused refused
                && refused.session() == session.id()
                && refused.firstSequence() == 0) {
            session.stopWaiting();
        }
    }

    /** Sends a renewal even if appends are in flight, because their acknowledgements may refer to old entries. */
    private void renewSession(boolean isRetry) {
        if (isRetry && window.isEmpty() && link.isUp() && pacer.isStalled()) {
            link.failOver("The member did not renew this client's session.");
        }
        link.ensureConnected();
        session.sendRenewal();
    }

    /** Returns whether the next queued append may get a sequence number. */
    private boolean hasCapacity() {
        if (isHoldingNewAppends) {
            return false;
        }
        ClientAppend next = waiting.peek();
        if (!versions.allows(next)) {
            versions.fetch();
            return false;
        }
        if (!services.admits(next)) {
            return false;
        }
        return window.size() < MAX_IN_FLIGHT && (next == null || next.machine() == 0 || commands.admits(window.size()));
    }

    private void rewind() {
        window.rewind();
        packetEnds.clear();
    }

    /** Replaces a rejected session, at once if no append is in doubt. Returns false if the session continues. */
    private boolean settleIfOver() {
        if (!rejections.isOver()) {
            stopSettleTimer();
            return false;
        }
        if (!rejections.isInDoubt()) {
            replaceSession();
        } else if (settleTimer == null) {
            settleTimer = loop.schedule(link.timeoutNanos(ClientTimeout.LATE_RESPONSE), () -> {
                replaceSession();
                completer.flush();
            });
        }
        return true;
    }

    /** Continues in a new session with the appends that are neither invalid nor in doubt. */
    private void replaceSession() {
        pacer.stop();
        keepAlive.stop();
        stopSettleTimer();
        packetEnds.clear();
        if (!rejections.isLost()) {
            session.sendClose();
        }
        FailoverConnection.Peer peer = link.peer();
        List<ClientAppend> again =
                rejections.settle(completer, peer == null ? Integer.MAX_VALUE : peer.maxAppendBytes());
        for (int i = again.size() - 1; i >= 0; i--) {
            again.get(i).markUnsent();
            waiting.addFirst(again.get(i));
        }
        session.replace();
        proceed();
    }

    private void stopSettleTimer() {
        if (settleTimer != null) {
            settleTimer.cancel();
            settleTimer = null;
        }
    }
}
