package dev.pando.runtime.append;

import dev.pando.Appended;
import dev.pando.ClosedException;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.Failures;
import dev.pando.internal.command.AppendBatcher;
import dev.pando.internal.command.CallShedder;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.internal.command.InflightWindow;
import dev.pando.internal.command.PacedWindow;
import dev.pando.internal.command.SendQueue;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.internal.limit.OversizedPayloads;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.catalog.CommandValidator;
import dev.pando.runtime.context.EntryLimit;
import dev.pando.runtime.session.Session;
import dev.pando.runtime.session.SessionTable;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The client session (§6.3) shared by all local callers: application code that appends through this member, in its
 * process. It numbers their payloads, sends them to the leader, retries them whenever they may have been lost, and
 * completes them when this member has applied them. Each start of the member has a new session, opened on first use.
 * Runs on the node's loop.
 *
 * <p>The leader does not confirm these appends, because its response would be a second source of truth beside the log.
 */
public final class MemberSession {
    private static final int MAX_PACKET_BYTES = 512 << 10;
    private static final int MAX_IN_FLIGHT = 16_384;
    private static final long MAX_IN_FLIGHT_BYTES = 32 << 20;
    private static final int MAX_BACKOFF_TICKS = 16;

    private final AppendBatcher<PendingAppend<?>> batcher;
    private final EventLoop loop;
    private final PacedWindow pace = new PacedWindow(PacedWindow.MAX_COMMANDS);
    private final CallShedder<PendingAppend<?>> shedder;
    private final Executor callbacks;
    private final int retryTicks;
    private final Precheck precheck;
    private final Route route;

    /** Appends without a sequence number. */
    private SendQueue<PendingAppend<?>> unsent = new SendQueue<>();

    /** Appends that are numbered but not yet applied. They are applied in order, so the window has no gaps. */
    private final InflightWindow<PendingAppend<?>> window = new InflightWindow<>(MAX_PACKET_BYTES, this::hasCapacity);

    /** Whether {@link #unsent} waits for a pending protocol level, without which one of its appends is invalid. */
    private boolean awaitsLevel;

    private long session;
    private boolean open;

    /** The index of the entry that opened the session. Valid only while it is open. */
    private long openedIndex;

    /** Ticks left before the next retry. */
    private int ticksUntilRetry;

    /** The length of the next back-off, in ticks. */
    private int backoffTicks = 1;

    private int ticksWithoutProgress;

    /** Why new appends are rejected; null while they are accepted. */
    private @Nullable String rejectionMessage;

    private @Nullable RaftException closeCause;

    /** Connects the session to the leader, which may be this member, and to the local state machines. */
    public interface Route {
        /** Returns 64 random bits, not 0. */
        long newSessionId();

        /** Asks the leader to open a session. */
        void openSession(long session);

        /** Sends an append to the leader. May call {@link MemberSession#rejected} before it returns. */
        void send(Packet.Append append);

        /** Passes committed commands, in log order, to the state machines, which complete them with their results. */
        void awaitResults(List<CommittedCommands> committed);
    }

    /** Checks an append before it gets a sequence number. */
    public interface Precheck {
        /** Returns why the payload must not be sent, or null if it may. */
        @Nullable String problemWith(int machine, byte[] payload);

        /** Returns whether a problem may end with a protocol level that has yet to be committed or truncated. */
        default boolean isLevelPending() {
            return false;
        }

        /** Returns the failure of a payload that exceeds the current size limit, or null if it fits. */
        default @Nullable RaftException checkSize(int bytes) {
            return null;
        }

        /** Returns whether the leader runs a state machine's commands before it appends them. */
        default boolean isEvaluated(int machine) {
            return false;
        }

        static Precheck of(CommandValidator validator, EntryLimit entryLimit) {
            return new Precheck() {
                @Override
                public @Nullable RaftException checkSize(int bytes) {
                    return entryLimit.checkCall(bytes);
                }

                @Override
                public @Nullable String problemWith(int machine, byte[] payload) {
                    return validator.checkBeforeSending(machine, payload);
                }

                @Override
                public boolean isLevelPending() {
                    return validator.isLevelPending();
                }

                @Override
                public boolean isEvaluated(int machine) {
                    return validator.evaluated().contains(machine);
                }
            };
        }
    }

    /**
     * @param batchExecutor see {@link AppendBatcher}
     * @param callbacks completes the callers' futures, off the node's loop
     * @param retryTicks after how many ticks without progress the appends in flight are retried
     */
    public MemberSession(
            EventLoop loop,
            Executor batchExecutor,
            Executor callbacks,
            int retryTicks,
            Precheck precheck,
            Route route) {
        this.batcher = new AppendBatcher<>(loop, batchExecutor, this::add);
        this.loop = loop;
        this.callbacks = callbacks;
        this.retryTicks = retryTicks;
        this.precheck = precheck;
        this.route = route;
        this.shedder = new CallShedder<>(loop, window, pace, new Backlog());
    }

    private final class Backlog implements CallShedder.Sender<PendingAppend<?>> {
        @Override
        public SendQueue<PendingAppend<?>> unsent() {
            return unsent;
        }

        @Override
        public void reject(List<PendingAppend<?>> rejected, String reason) {
            rejected.forEach(PendingAppend::withdraw);
            callbacks.execute(() -> rejected.forEach(append -> append.fail(CommandOutcome.failureFor(reason))));
        }

        @Override
        public void update(Packet.Append.Timeouts timeouts) {
            if (open && closeCause == null) {
                route.send(new Packet.Append(session, openedIndex, 0, false, 0, List.of(), null, timeouts));
            }
        }
    }

    /** See {@link CallShedder#start}. Called on the caller's thread. */
    public void startCall(PendingAppend<?> append, long timeoutNanos) {
        shedder.start(append, timeoutNanos);
    }

    /** Returns the session id, or 0 before the first append. */
    public long id() {
        return session;
    }

    public AppendBatcher<PendingAppend<?>> batcher() {
        return batcher;
    }

    public boolean isIdle() {
        return unsent.isEmpty() && window.isEmpty();
    }

    /** How many appends have not completed. */
    public int size() {
        return unsent.size() + window.size();
    }

    public void add(List<PendingAppend<?>> appends) {
        if (closeCause != null) {
            complete(failures(appends, closeCause));
            return;
        }
        if (rejectionMessage == null) {
            enqueue(appends);
        } else {
            List<PendingAppend<?>> rejected =
                    appends.stream().filter(append -> !append.isCleanup()).toList();
            complete(failures(rejected, new ClosedException(rejectionMessage)));
            enqueue(appends.stream().filter(PendingAppend::isCleanup).toList());
        }
        sendPending();
    }

    private void enqueue(List<PendingAppend<?>> appends) {
        for (PendingAppend<?> append : appends) {
            String problem = precheck.problemWith(append.machine(), append.payload());
            if (problem == null || precheck.isLevelPending()) {
                awaitsLevel |= problem != null;
                unsent.add(append);
                if (precheck.isEvaluated(append.machine())) {
                    shedder.queued();
                }
            } else if (append.withdraw()) {
                complete(List.of(() -> append.fail(OversizedPayloads.failureFor(problem))));
            }
        }
    }

    /** Rejects new appends, except cleanups. Earlier ones still complete. */
    public void rejectAppends(String why) {
        batcher.flush();
        rejectionMessage = why;
    }

    public void acceptAppends() {
        rejectionMessage = null;
    }

    /** Completes this session's appends among the applied entries. */
    public void applied(List<LogEntry> entries) {
        if (session == 0) {
            return;
        }
        List<Runnable> completions = new ArrayList<>();
        List<CommittedCommands> commands = new ArrayList<>();
        int before = window.size();
        for (EntryRun run : Entries.runsOf(entries)) {
            if (run.first().session() == session) {
                applied(run, completions, commands);
            }
        }
        batcher.completing(before - window.size());
        settle(completions, commands);
    }

    private void applied(EntryRun run, List<Runnable> completions, List<CommittedCommands> commands) {
        ticksWithoutProgress = 0;
        backoffTicks = 1;
        LogEntry first = run.first();
        if (first.kind() == EntryKind.SESSION) {
            opened(first.index());
            return;
        }
        long sequence = window.first();
        long alreadyApplied = sequence - first.sequence();
        if (alreadyApplied < 0 || alreadyApplied >= run.size() || window.isEmpty()) {
            return;
        }
        long index = first.index() + alreadyApplied;
        PendingAppend<?>[] appends = new PendingAppend<?>[Math.min(run.size() - (int) alreadyApplied, window.size())];
        for (int i = 0; i < appends.length; i++) {
            appends[i] = removeFirst();
        }
        if (precheck.isEvaluated(first.machine())) { // unlike a rejection entry
            shedder.completed(appends.length);
        }
        if (appends[0] instanceof PendingCommand) {
            commands.add(new CommittedCommands(session, sequence, index, appends));
            return;
        }
        long term = first.term();
        completions.add(() -> {
            for (int i = 0; i < appends.length; i++) {
                ((PendingPayload) appends[i]).complete(new Appended(index + i, term));
            }
        });
    }

    /** Completes committed appends, passes on committed commands, and refills the window. */
    private void settle(List<Runnable> completions, List<CommittedCommands> commands) {
        complete(completions);
        if (!commands.isEmpty()) {
            route.awaitResults(commands);
        }
        sendPending();
    }

    private void complete(List<Runnable> completions) {
        if (!completions.isEmpty()) {
            callbacks.execute(() -> completions.forEach(Runnable::run));
        }
    }

    private PendingAppend<?> removeFirst() {
        PendingAppend<?> append = window.remove(window.first());
        append.releasePayload();
        if (precheck.isEvaluated(append.machine())) {
            pace.completed(loop.nanoTime());
        }
        return append;
    }

    /** Records only the first opening. If the id is opened again, the session was lost, which the leader reports. */
    private void opened(long index) {
        if (!open) {
            open = true;
            openedIndex = index;
            failOversized();
        }
    }

    /** Fails the appends that were queued before this member had connected to an older one with a lower size limit. */
    private void failOversized() {
        for (PendingAppend<?> append : unsent) {
            RaftException tooLarge = precheck.checkSize(append.payload().length);
            if (tooLarge != null) {
                append.withdraw(); // the window skips a withdrawn append
                complete(List.of(() -> append.fail(tooLarge)));
            }
        }
    }

    /** Settles appends in flight from an installed snapshot's session table, since it may cover their entries. */
    public void installed(SessionTable sessions) {
        Session own = session == 0 ? null : sessions.get(session);
        if (own == null || (open && own.openedIndex() != openedIndex)) {
            if (open) {
                loseSession("it is not in the snapshot that replaced the log");
            }
            return;
        }
        opened(own.openedIndex());
        List<Runnable> completions = new ArrayList<>();
        List<CommittedCommands> commands = new ArrayList<>();
        while (!window.isEmpty() && window.first() <= own.lastSequence()) {
            long sequence = window.first();
            PendingAppend<?> first = removeFirst();
            if (first instanceof PendingPayload payload) {
                completions.add(completion(payload, sequence, own));
            } else {
                commands.add(new CommittedCommands(session, sequence, own.lastIndex(), first));
            }
        }
        settle(completions, commands);
    }

    private static Runnable completion(PendingPayload append, long sequence, Session own) {
        for (Session.Run run : own.find(sequence, sequence)) {
            Appended where = new Appended(run.firstIndex(), run.term());
            return () -> append.complete(where);
        }
        RaftException unknown = new OutcomeUnknownException(
                "The append was committed exactly once, so do not retry it. Its index is unknown, because a"
                        + " snapshot has replaced its entry.");
        return () -> append.fail(unknown);
    }

    /** Handles a rejection by the leader, or by a member on the way to it. */
    void rejected(Packet.Refusal reason) {
        // INVALID ends the session too, because later appends would wait for the rejected one forever.
        boolean isPermanent =
                reason.code() == Packet.Refusal.Code.NO_SESSION || reason.code() == Packet.Refusal.Code.INVALID;
        if (isPermanent && open) {
            loseSession(reason.detail());
        }
        // Back off once per burst of rejections, and longer each time that nothing was applied in between.
        if (ticksUntilRetry == 0) {
            backoffTicks =
                    reason.code() == Packet.Refusal.Code.BUSY ? Math.min(MAX_BACKOFF_TICKS, 2 * backoffTicks) : 1;
            ticksUntilRetry = backoffTicks;
        }
    }

    /** Retries at the next tick, because the reason for the rejections has gone. */
    public void endBackoff() {
        ticksUntilRetry = Math.min(ticksUntilRetry, 1);
    }

    /** Retries all appends in flight, because the leader or the connection to it has changed. */
    public void leaderChanged() {
        ticksUntilRetry = 0;
        retryAll();
        sendPending();
    }

    public void tick() {
        unsent.removeIf(append -> append.isDone() && append.withdraw());
        if (isIdle()) {
            return;
        }
        if (ticksUntilRetry > 0 && --ticksUntilRetry == 0) {
            retryAll();
        } else if (++ticksWithoutProgress >= retryTicks) {
            retryAll();
        }
        sendPending();
    }

    /** Fails all pending appends because the member has stopped. */
    public void close(RaftException cause) {
        closeCause = cause;
        List<Runnable> completions = failInFlight(() -> new OutcomeUnknownException(
                Failures.withStopCause(
                        "The append was sent, and the member stopped before the outcome was known. It may still be"
                                + " committed, so a retry may duplicate it.",
                        cause),
                cause));
        completions.addAll(failures(unsent, cause));
        unsent.clear();
        complete(completions);
    }

    private static List<Runnable> failures(Iterable<PendingAppend<?>> appends, RaftException cause) {
        List<Runnable> completions = new ArrayList<>();
        for (PendingAppend<?> append : appends) {
            completions.add(() -> append.failUnsent(cause));
        }
        return completions;
    }

    private void retryAll() {
        ticksWithoutProgress = 0;
        window.rewind();
        if (session != 0 && !open) {
            route.openSession(session);
        }
    }

    private void sendPending() {
        if (awaitsLevel && !precheck.isLevelPending()) {
            awaitsLevel = false;
            List<PendingAppend<?>> held = List.copyOf(unsent);
            unsent.clear();
            enqueue(held);
        }
        if (isIdle() || closeCause != null) {
            return;
        }
        if (session == 0) {
            session = route.newSessionId();
            route.openSession(session);
        }
        while (open && ticksUntilRetry == 0) {
            Packet.Append packet = window.nextPacket(session, openedIndex, unsent);
            if (packet == null) {
                return;
            }
            window.sent(packet); // first, because an immediate rejection may reset the window
            route.send(packet);
        }
    }

    /** Shrinks the buffers that are empty. */
    public void trim() {
        if (unsent.isEmpty()) {
            unsent = new SendQueue<>();
        }
        window.trim();
        batcher.trim();
    }

    private boolean hasCapacity() {
        if (!window.isEmpty() && (isSentAlone(window.get(window.first())) || isSentAlone(unsent.peek()))) {
            return false;
        }
        PendingAppend<?> next = unsent.peek();
        if (next != null && precheck.isEvaluated(next.machine())) {
            boolean isAdmitted = pace.admits(window.size(), loop.nanoTime());
            if (!isAdmitted) {
                return false;
            }
        }
        return !awaitsLevel && window.size() < MAX_IN_FLIGHT && window.bytes() < MAX_IN_FLIGHT_BYTES;
    }

    /**
     * Only the leader can check an operator's request, such as a skip. In a cluster without a catalog, its rejection
     * ends the session, which would leave the outcome of any other append in flight unknown.
     */
    private static boolean isSentAlone(@Nullable PendingAppend<?> append) {
        return append != null && append.machine() == OperatorEntries.MACHINE;
    }

    private void loseSession(String detail) {
        open = false;
        session = 0;
        complete(failInFlight(() -> new OutcomeUnknownException("The append was sent, and its session is gone ("
                + detail + "): it may have been committed, so a retry may duplicate it.")));
    }

    /** Empties the window, and returns the completions that fail its appends. */
    private List<Runnable> failInFlight(Supplier<RaftException> failure) {
        List<Runnable> completions = new ArrayList<>();
        for (PendingAppend<?> append : window.reset()) {
            RaftException cause = failure.get();
            completions.add(() -> append.fail(cause));
        }
        return completions;
    }
}
