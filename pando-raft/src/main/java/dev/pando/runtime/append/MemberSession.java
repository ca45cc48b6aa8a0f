package dev.pando.runtime.append;

import dev.pando.Appended;
import dev.pando.ClosedException;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.session.Session;
import dev.pando.runtime.session.SessionTable;
import dev.pando.transport.Packet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The session of this member's own callers (§6.3): gives their payloads numbers, sends them to whoever leads, again
 * whenever they may have been lost, and completes them when this member itself has applied them. A new one at each start
 * of the member, opened when first needed. Owned by the node's loop.
 */
public final class MemberSession {
    private static final int MAX_PACKET_BYTES = 512 << 10;

    /** A packet has no more entries than this, or not many, unless they are small. */
    private static final int USUAL_PACKET = 2048;

    private static final int MAX_IN_FLIGHT = 16_384;
    private static final long MAX_IN_FLIGHT_BYTES = 32 << 20;
    private static final int MAX_PAUSE_TICKS = 16;

    private final AppendBatcher gathering;
    private final Route route;
    private final int patienceTicks;

    /** Without a number yet. */
    private final ArrayDeque<PendingAppend<?>> unsent = new ArrayDeque<>();

    /** With the numbers before {@link #nextSequence}, not yet applied. */
    private final ArrayDeque<PendingAppend<?>> inFlight = new ArrayDeque<>();

    /** The last of those in flight, as far as they are to be sent (again). */
    private final ArrayDeque<PendingAppend<?>> toSend = new ArrayDeque<>();

    private long inFlightBytes;
    private long session;
    private boolean open;

    /** Where the entry stands that opened it; says nothing before that. */
    private long openedIndex;

    private long nextSequence = 1;

    /** Ticks to wait before anything is sent again. */
    private int pausedTicks;

    /** How long the next pause is. */
    private int patience = 1;

    private int ticksWithoutProgress;

    /** Why nothing more is taken; null as long as it is. */
    private @Nullable String refusal;

    private @Nullable RaftException closed;

    /** What a session needs of its node. */
    public interface Route {
        /** On its way to the leader, or refused: then {@link #refused} is called, perhaps before this returns. */
        void append(Packet.Append append);

        void open(long session);

        /** 64 random bits, not 0. */
        long random();

        /** Completes futures, in this order, away from the node's loop. */
        void complete(List<Runnable> completions);

        /** These commands are committed: their results are due. In the order of the log. */
        void claim(List<CommittedCommands> committed);
    }

    public MemberSession(EventLoop node, Route route, int patienceTicks) {
        this.gathering = new AppendBatcher(node, this::add);
        this.route = route;
        this.patienceTicks = patienceTicks;
    }

    /** 0 before the first append. */
    public long id() {
        return session;
    }

    public boolean isIdle() {
        return unsent.isEmpty() && inFlight.isEmpty();
    }

    /** How many appends have no answer yet. */
    public int size() {
        return unsent.size() + inFlight.size();
    }

    void add(List<PendingAppend<?>> appends) {
        if (closed != null) {
            route.complete(failures(appends, closed));
            return;
        }
        if (refusal != null) {
            route.complete(failures(appends, new ClosedException(refusal)));
            return;
        }
        unsent.addAll(appends);
        pump();
    }

    /** What was appended before is finished, and nothing more begun. */
    public void refuseMore(String why) {
        gathering.handOverAll();
        refusal = why;
    }

    /** It was thought better of. */
    public void takeMore() {
        refusal = null;
    }

    /** Our entries from this one on are in the log for good. */
    public void applied(List<LogEntry> entries) {
        if (session == 0) {
            return;
        }
        List<Runnable> completions = new ArrayList<>();
        List<CommittedCommands> claims = new ArrayList<>();
        int before = inFlight.size();
        for (EntryRun run : Entries.runsOf(entries)) {
            if (run.first().session() == session) {
                applied(run, completions, claims);
            }
        }
        gathering.answered(before - inFlight.size());
        if (!completions.isEmpty()) {
            route.complete(completions);
        }
        if (!claims.isEmpty()) {
            route.claim(claims);
        }
        pump();
    }

    private void applied(EntryRun run, List<Runnable> completions, List<CommittedCommands> claims) {
        ticksWithoutProgress = 0;
        patience = 1;
        LogEntry first = run.first();
        if (first.kind() == EntryKind.SESSION) {
            opened(first.index());
            return;
        }
        long sequence = firstInFlight();
        long known = sequence - first.sequence();
        if (known < 0 || known >= run.size() || inFlight.isEmpty()) {
            return;
        }
        long index = first.index() + known;
        PendingAppend<?>[] appends = land(Math.min(run.size() - (int) known, inFlight.size()));
        if (appends[0] instanceof PendingCommand) {
            claims.add(new CommittedCommands(session, sequence, index, appends));
            return;
        }
        long term = first.term();
        completions.add(() -> {
            for (int i = 0; i < appends.length; i++) {
                ((PendingPayload) appends[i]).complete(new Appended(index + i, term));
            }
        });
    }

    private long firstInFlight() {
        return nextSequence - inFlight.size();
    }

    /** The first so many are in flight no more. */
    private PendingAppend<?>[] land(int count) {
        PendingAppend<?>[] landed = new PendingAppend<?>[count];
        for (int i = 0; i < count; i++) {
            landed[i] = inFlight.remove();
            inFlightBytes -= landed[i].payload().length;
            landed[i].releasePayload();
        }
        while (toSend.size() > inFlight.size()) {
            toSend.remove();
        }
        return landed;
    }

    /** Where what is appended comes from. */
    public AppendBatcher gathering() {
        return gathering;
    }

    /** Once: if its id is opened again it was lost in between, and whoever leads says so. */
    private void opened(long index) {
        if (!open) {
            open = true;
            openedIndex = index;
        }
    }

    /** A snapshot took the place of entries, ours perhaps among them: what became of these is in the sessions. */
    public void installed(SessionTable sessions) {
        Session own = session == 0 ? null : sessions.get(session);
        if (own == null || (open && own.openedIndex() != openedIndex)) {
            if (open) {
                loseSession("it is not in the snapshot that took the place of the log");
            }
            return;
        }
        opened(own.openedIndex());
        List<Runnable> completions = new ArrayList<>();
        List<CommittedCommands> claims = new ArrayList<>();
        while (!inFlight.isEmpty() && firstInFlight() <= own.lastSequence()) {
            long sequence = firstInFlight();
            PendingAppend<?> first = land(1)[0];
            if (first instanceof PendingPayload payload) {
                completions.add(completion(payload, sequence, own));
            } else {
                claims.add(new CommittedCommands(session, sequence, own.lastIndex(), first));
            }
        }
        route.complete(completions);
        if (!claims.isEmpty()) {
            route.claim(claims);
        }
        pump();
    }

    private static Runnable completion(PendingPayload append, long sequence, Session own) {
        for (Session.Run run : own.find(sequence, sequence)) {
            Appended where = new Appended(run.firstIndex(), run.term());
            return () -> append.complete(where);
        }
        RaftException unknown = new OutcomeUnknownException(
                "The append was committed, once, but a snapshot took the place of its entry: where it stood is not known any"
                        + " more.");
        return () -> append.fail(unknown);
    }

    /** The leader, or somebody on the way, did not take something of ours. */
    void refused(Packet.Refusal refusal) {
        boolean isForGood = refusal.code() == Packet.Refusal.Code.NO_SESSION
                || refusal.code() == Packet.Refusal.Code.INVALID; // what comes after it would wait for it for ever
        if (isForGood && open) {
            loseSession(refusal.detail());
        }
        // One refusal of many that come together; longer each time that nothing was applied in between.
        if (pausedTicks == 0) {
            patience = refusal.code() == Packet.Refusal.Code.BUSY ? Math.min(MAX_PAUSE_TICKS, 2 * patience) : 1;
            pausedTicks = patience;
        }
    }

    /** There is a new leader, or a way to it: what was sent may be lost. */
    public void leaderChanged() {
        pausedTicks = 0;
        sendAllAgain();
        pump();
    }

    public void tick() {
        unsent.removeIf(append -> append.isDone() && append.withdraw());
        if (isIdle()) {
            return;
        }
        if (pausedTicks > 0 && --pausedTicks == 0) {
            sendAllAgain();
        } else if (++ticksWithoutProgress >= patienceTicks) {
            sendAllAgain();
        }
        pump();
    }

    /** Nothing more will come of it. */
    public void close(RaftException cause) {
        closed = cause;
        List<Runnable> completions = new ArrayList<>();
        for (PendingAppend<?> append : inFlight) {
            RaftException unknown = new OutcomeUnknownException(
                    "The append was sent, and the member stopped before the outcome was known: it may be committed, once.",
                    cause);
            completions.add(() -> append.fail(unknown));
        }
        completions.addAll(failures(unsent, cause));
        inFlight.clear();
        unsent.clear();
        toSend.clear();
        route.complete(completions);
    }

    private static List<Runnable> failures(Iterable<PendingAppend<?>> appends, RaftException cause) {
        List<Runnable> completions = new ArrayList<>();
        for (PendingAppend<?> append : appends) {
            completions.add(() -> append.failUnsent(cause));
        }
        return completions;
    }

    private void sendAllAgain() {
        ticksWithoutProgress = 0;
        toSend.clear();
        toSend.addAll(inFlight);
        if (session != 0 && !open) {
            route.open(session);
        }
    }

    private void pump() {
        if (isIdle() || closed != null) {
            return;
        }
        if (session == 0) {
            session = route.random();
            route.open(session);
        }
        while (open && pausedTicks == 0) {
            long sequence = nextSequence - toSend.size();
            PendingAppend<?> first = next();
            if (first == null) {
                return;
            }
            route.append(
                    new Packet.Append(session, openedIndex, sequence, false, first.machine(), payloadsFrom(first)));
        }
    }

    /** As many as go in one packet: commands of the same machine. */
    private List<byte[]> payloadsFrom(PendingAppend<?> first) {
        List<byte[]> payloads = new ArrayList<>(Math.min(USUAL_PACKET, 1 + toSend.size() + unsent.size()));
        long bytes = 0;
        for (PendingAppend<?> append = first; append != null; append = next()) {
            if (append.machine() != first.machine()) {
                toSend.addFirst(append);
                break;
            }
            payloads.add(append.payload());
            bytes += append.payload().length;
            if (bytes >= MAX_PACKET_BYTES) {
                break;
            }
        }
        return payloads;
    }

    /** Those that are to be sent again come first. */
    private @Nullable PendingAppend<?> next() {
        PendingAppend<?> again = toSend.poll();
        return again == null ? numberNext() : again;
    }

    private @Nullable PendingAppend<?> numberNext() {
        while (inFlight.size() < MAX_IN_FLIGHT && inFlightBytes < MAX_IN_FLIGHT_BYTES) {
            PendingAppend<?> next = unsent.poll();
            if (next == null) {
                return null;
            }
            if (next.send()) {
                nextSequence++;
                inFlight.add(next);
                inFlightBytes += next.payload().length;
                return next;
            }
        }
        return null;
    }

    private void loseSession(String detail) {
        List<Runnable> completions = new ArrayList<>();
        for (PendingAppend<?> append : inFlight) {
            RaftException unknown = new OutcomeUnknownException("The append was sent, and its session is gone ("
                    + detail + "): it may have been committed, once. It is not sent again.");
            completions.add(() -> append.fail(unknown));
        }
        inFlight.clear();
        toSend.clear();
        inFlightBytes = 0;
        nextSequence = 1;
        open = false;
        session = 0;
        route.complete(completions);
    }
}
