package dev.pando.runtime.append;

import static dev.pando.runtime.context.Rejections.busy;
import static dev.pando.runtime.context.Rejections.invalid;

import dev.pando.core.Event;
import dev.pando.core.Outcome;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.runtime.catalog.CommandValidator;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.SeedWriteGate;
import dev.pando.runtime.health.HaltLimit;
import dev.pando.runtime.peer.LoopHandlers;
import dev.pando.runtime.session.Session;
import dev.pando.runtime.session.SessionTable;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Append;
import dev.pando.transport.Packet.AppendRefused;
import dev.pando.transport.Packet.Refusal;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides on the leader which appends and sessions enter the log, and drops duplicates (§6.3). Runs on the node's loop.
 *
 * <p>Session ids are visible to every reader of the log, and a member treats all entries of its session as its own. So
 * the leader accepts entries for a member's session only from that member, never from clients or on their behalf. A
 * client cannot take over another client's session either: it must present a secret number, of which the log holds only
 * a digest (see {@code ClientConnection}).
 *
 * <p>A leader accepts appends only after it has applied an entry of its own term. From then on, {@link #latestSessions}
 * is the exact session table at the end of its log (see {@link SessionTable}). Appends that arrive earlier, or during a
 * leadership transfer (§3.10), wait here. They are proposed if this member stays leader; otherwise their senders retry
 * with the next leader. A witness cannot validate commands, so it never becomes ready.
 *
 * <p>Before each lookup, the table is expired with the time of the leader's last entry, which is equivalent to expiring
 * it with every entry. That also covers entries that the Raft core appends by itself, including those not yet applied
 * when the table was copied.
 */
final class AppendAdmission implements EvaluationQueue.Admission {
    private static final long MAX_WAITING_BYTES = 16 << 20;
    static final Refusal NOT_READY = busy("The leader is changing or has just changed; retry.");
    static final Refusal OVERLOADED = busy("The leader has too many entries in flight; retry.");

    private final NodeContext node;
    private final SessionCloser closer;
    private final SessionTable appliedSessions;
    private final CommandValidator validator;
    private final SeedWriteGate seedGate;

    /** Null unless this member has a transactional service. */
    private final @Nullable EvaluationQueue evaluations;

    /** The sessions at the end of this leader's log; null unless this member is a leader that is ready. */
    private @Nullable SessionTable latestSessions;

    /** The index of the configuration that {@link #latestSessions} reflects. */
    private long configurationIndex;

    /** Requests that arrived while this leader could not accept them. */
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

    private long waitingBytes;

    AppendAdmission(
            NodeContext node,
            SessionTable appliedSessions,
            CommandValidator validator,
            SeedWriteGate seedGate,
            @Nullable EffectSource effects,
            AttendanceWatch attendance) {
        this.node = node;
        this.closer = new SessionCloser(node);
        this.appliedSessions = appliedSessions;
        this.validator = validator;
        this.seedGate = seedGate;
        this.evaluations = effects == null || validator.evaluated().isEmpty()
                ? null
                : new EvaluationQueue(node, this, validator.evaluated(), effects, attendance);
    }

    void propose(ReceivedAppend request) {
        propose(request, evaluations);
    }

    @Override
    public void decide(ReceivedAppend request) {
        propose(request, null);
    }

    /** @param queue null if the request need not wait there */
    private void propose(ReceivedAppend request, @Nullable EvaluationQueue queue) {
        Append append = request.append();
        MemberId sender = request.sender();
        Consumer<AppendRefused> reject = request::reject;
        if (!node.isLeader()) {
            reject.accept(rejection(append, node.rejections().notLeader(), 0));
            return;
        }
        SessionTable table = latestSessions;
        if (table == null || isTransferring()) {
            boolean isQueued = waitUntilReady(LoopHandlers.weight(append), () -> propose(request));
            if (!isQueued) {
                reject.accept(rejection(append, NOT_READY, 0));
            }
            return;
        }
        validator.beforeAppend();
        Session session = sessionOf(append, refresh(table));
        Refusal alone = append.machine() == OperatorEntries.MACHINE ? null : seedGate.rejection();
        if (session == null) {
            rejectUnknownSession(append, reject);
        } else if (!Objects.equals(session.owner(), sender)) {
            reject.accept(rejection(append, invalid("The session belongs to another member or client."), 0));
        } else if (isRenewal(append) && append.timeouts() != null) {
            updateTimeouts(append);
        } else if (isRenewal(append)) {
            renew(append, session, reject);
        } else if (alone != null && !mayBlockSkip(session)) { // the session may be restored from a backup
            reject.accept(rejection(append, alone, 0));
        } else if (queue != null && queue.mustHold(append)) {
            queue.add(request, session);
        } else {
            admit(append, session, reject);
        }
    }

    /**
     * Returns the append's session, or null if it is gone. A delayed open request, from a member that was paused, may
     * have reopened the id. That is a different session, which does not know the earlier appends, so a delayed append
     * would take effect twice in it.
     */
    static @Nullable Session sessionOf(Append append, SessionTable table) {
        Session known = table.get(append.session());
        return known != null && known.openedIndex() == append.opened() ? known : null;
    }

    /** A member sends a skip after its commands, so these must fail instead of waiting for the halt to end. */
    private boolean mayBlockSkip(Session session) {
        return session.owner() != null && validator.isHalted();
    }

    static boolean isRenewal(Append append) {
        return append.payloads().isEmpty();
    }

    private void updateTimeouts(Append update) {
        if (evaluations != null) {
            evaluations.updateTimeouts(update);
        }
    }

    /** Renews a client's session. Members' sessions do not expire. */
    private void renew(Append append, Session session, Consumer<AppendRefused> reject) {
        if (session.owner() != null) {
            return;
        }
        long index = node.propose(SessionTable.renewal(session.id()));
        if (index == 0) {
            reject.accept(rejection(append, OVERLOADED, 0));
        } else {
            session.renew(index, node.core().lastTimeMs());
        }
    }

    /**
     * Confirms leadership with a quorum before it reports a session as unknown. A deposed leader may be missing a
     * session that its successor opened.
     */
    private void rejectUnknownSession(Append append, Consumer<AppendRefused> reject) {
        node.request(id -> new Event.Read(id, false), outcome -> {
            if (outcome instanceof Outcome.ReadIndex) {
                String detail = "The session is not open: it was closed, expired or was evicted (limit: 4,096).";
                reject.accept(rejection(append, new Refusal(Refusal.Code.NO_SESSION, null, detail), 0));
            } else {
                reject.accept(
                        rejection(append, busy("This member could not confirm that it is the leader; retry."), 0));
            }
        });
    }

    private void admit(Append append, Session session, Consumer<AppendRefused> reject) {
        long next = session.lastSequence() + 1;
        if (append.firstSequence() > next) {
            reject.accept(outOfSequence(append, next));
            return;
        }
        // Skip duplicates: their sender gets its acknowledgement when the original entries are applied.
        List<byte[]> payloads = append.payloads();
        int duplicates = (int) Math.min(next - append.firstSequence(), payloads.size());
        List<byte[]> fresh = duplicates == 0 ? payloads : payloads.subList(duplicates, payloads.size());
        if (fresh.isEmpty()) {
            return;
        }
        boolean isHeldBack = append.machine() != OperatorEntries.MACHINE && seedGate.obstacle() != null;
        Refusal unusable = isHeldBack
                ? invalid(SeedWriteGate.HALTED)
                : validator.checkMachine(append.machine(), append.target(), session.owner());
        for (int i = 0; append.machine() == OperatorEntries.MACHINE && unusable == null && i < fresh.size(); i++) {
            unusable = validator.skipCheck().check(fresh.get(i));
        }
        if (append.machine() == OperatorEntries.MACHINE) {
            fresh = fresh.stream().map(OperatorEntries::forLog).toList();
        }
        if (unusable == null) {
            unusable = validator.recordMigrations(append.machine());
        }
        if (unusable != null && unusable.code() != Refusal.Code.INVALID) {
            reject.accept(rejection(append, unusable, next));
            return;
        }
        if (unusable == null && validator.haltLimit().rejects(append.machine())) {
            unusable = invalid(HaltLimit.MESSAGE);
            if (session.owner() == null) {
                // Rejection entries would grow the log. A member soon stops sending by itself.
                reject.accept(rejection(append, unusable, next));
                return;
            }
        }
        if (unusable == null && validator.needsEvaluation(append.machine())) {
            unusable = validator.evaluated().rejection(append.machine());
            if (unusable.code() != Refusal.Code.INVALID) {
                reject.accept(rejection(append, unusable, next));
                return;
            }
        }
        Refusal failure = null;
        int valid = 0;
        for (int i = 0; i < fresh.size() && failure == null; i++) {
            String problem =
                    unusable != null ? unusable.detail() : validator.checkOnLeader(append.machine(), fresh.get(i));
            boolean isRaising =
                    problem != null && unusable == null && validator.raiseLevelFor(append.machine(), fresh.get(i));
            if (isRaising) {
                problem = validator.checkOnLeader(append.machine(), fresh.get(i));
            }
            if (problem != null) {
                failure = appendAll(session, append.machine(), fresh.subList(valid, i));
                failure = failure != null
                        ? failure
                        : isRaising ? CommandValidator.RAISING : replace(session, append, problem);
                valid = i + 1;
            }
        }
        if (failure == null) {
            failure = appendAll(session, append.machine(), valid == 0 ? fresh : fresh.subList(valid, fresh.size()));
        }
        if (failure != null) {
            reject.accept(rejection(append, failure, session.lastSequence() + 1));
        } else if (append.machine() == OperatorEntries.MACHINE) {
            validator.skipCheck().appended();
            validator.evaluated().makeAllDue(); // the skipped effect may have removed a deadline
        }
    }

    /**
     * Appends a rejection entry in place of a bad payload, if the cluster can. The rejection is then decided once, like
     * any outcome, and the session's later payloads keep their sequence numbers.
     *
     * @return null if the entry was appended
     */
    private @Nullable Refusal replace(Session session, Append append, String problem) {
        if (!validator.canReplace(append.machine(), append.target())) {
            return invalid(problem);
        }
        if (append.machine() == OperatorEntries.MACHINE
                && session.owner() == null
                && validator.haltLimit().isReached()) {
            return invalid(HaltLimit.MESSAGE); // placeholders must not grow a log that cannot be compacted
        }
        byte[] payload = OperatorEntries.rejection(problem, node.config().maxEntryBytes());
        return appendAll(session, OperatorEntries.MACHINE, List.of(payload));
    }

    /** Appends payloads under the session's next sequence numbers. Returns null if they were appended. */
    private @Nullable Refusal appendAll(Session session, int machine, List<byte[]> payloads) {
        if (payloads.isEmpty()) {
            return null;
        }
        long next = session.lastSequence() + 1;
        List<byte[]> logged = validator.forLog(machine, payloads);
        long first = node.propose(new Proposal(EntryKind.DATA, session.id(), next, machine, logged));
        if (first == 0) {
            return OVERLOADED;
        }
        validator.accept(machine);
        session.append(
                new Session.Run(next, payloads.size(), first, node.term()),
                node.core().lastTimeMs());
        return null;
    }

    @Override
    public boolean isAccepting() {
        return latestSessions != null && node.isLeader() && !isTransferring();
    }

    @Override
    public @Nullable Session sessionToEvaluate(Append append) {
        Session session = sessionOf(append, refresh(Objects.requireNonNull(latestSessions)));
        return session != null && mayEvaluate(append.machine(), append.target(), session.owner()) ? session : null;
    }

    @Override
    public boolean isUrgent(Append append) {
        return append.payloads().stream().anyMatch(payload -> validator.isUrgent(append.machine(), payload));
    }

    @Override
    public boolean mayEvaluate(int machine) {
        return mayEvaluate(machine, null, node.self());
    }

    private boolean mayEvaluate(int machine, Packet.@Nullable MachineRef target, @Nullable MemberId sender) {
        return validator.evaluated().canEvaluate(machine)
                && validator.needsEvaluation(machine)
                && seedGate.obstacle() == null
                && validator.checkMachine(machine, target, sender) == null
                && !validator.haltLimit().rejects(machine);
    }

    @Override
    public boolean append(@Nullable Session session, int machine, List<byte[]> payloads) {
        if (session != null) {
            Refusal failure = appendAll(session, machine, payloads);
            return failure == null;
        }
        long index = node.propose(new Proposal(EntryKind.DATA, 0, 0, machine, payloads));
        if (index != 0) {
            validator.accept(machine);
        }
        return index != 0;
    }

    @Nullable EvaluationQueue evaluations() {
        return evaluations;
    }

    /** Proposes the entry that opens a session, unless the log already has it. The owner is null for a client. */
    void proposeSession(long session, @Nullable MemberId owner, long ttlMs, Consumer<Refusal> reject) {
        if (!node.isLeader()) {
            reject.accept(node.rejections().notLeader());
            return;
        }
        SessionTable table = latestSessions;
        if (table == null || isTransferring()) {
            if (!waitUntilReady(64, () -> proposeSession(session, owner, ttlMs, reject))) {
                reject.accept(NOT_READY);
            }
            return;
        }
        validator.beforeAppend();
        if (refresh(table).get(session) != null) {
            return;
        }
        if (owner != null && !node.configuration().contains(owner)) {
            reject.accept(invalid("Member " + owner.brief() + " does not belong to the cluster."));
            return;
        }
        // A halted seed must be able to skip, because no second voter can join before that.
        Refusal notFormed = owner != null && validator.isHalted() ? null : seedGate.rejection();
        if (notFormed != null) {
            reject.accept(notFormed);
            return;
        }
        if (owner == null && validator.haltLimit().isReached()) {
            reject.accept(invalid(HaltLimit.MESSAGE));
            return;
        }
        Refusal noSpace = owner == null ? closer.makeSpace(table, this::isWaiting) : null;
        if (noSpace != null) {
            reject.accept(noSpace);
            return;
        }
        Proposal proposal = SessionTable.opening(session, owner, ttlMs);
        long index = node.propose(proposal);
        if (index == 0) {
            reject.accept(OVERLOADED);
        } else {
            table.open(session, proposal.payloads().get(0), index, node.core().lastTimeMs());
        }
    }

    private boolean isWaiting(long session) {
        return evaluations != null && evaluations.hasRequestsOf(session);
    }

    /** Proposes the entry that ends a client's session. The request is given as a renewal of that session. */
    void proposeClose(Append request, Consumer<AppendRefused> reject) {
        SessionTable table = latestSessions;
        if (!node.isLeader()) {
            reject.accept(rejection(request, node.rejections().notLeader(), 0));
        } else if (table == null || isTransferring()) {
            if (!waitUntilReady(64, () -> proposeClose(request, reject))) {
                reject.accept(rejection(request, NOT_READY, 0));
            }
        } else {
            Session open = sessionOf(request, refresh(table));
            if (open == null || open.owner() != null) {
                rejectUnknownSession(request, reject);
                return;
            }
            Refusal alone = seedGate.rejection();
            Refusal refusal = alone != null ? alone : closer.close(table, open);
            if (refusal != null) {
                reject.accept(rejection(request, refusal, 0));
            }
        }
    }

    /** Updates the table for the latest configuration and the time of this leader's last entry, and returns it. */
    private SessionTable refresh(SessionTable table) {
        if (node.core().configuration().index() != configurationIndex) {
            configurationIndex = node.core().configuration().index();
            table.retainOwners(node.configuration());
        }
        table.expire(node.core().lastTimeMs());
        return table;
    }

    private boolean waitUntilReady(long bytes, Runnable request) {
        if (node.config().isWitness()) {
            return true; // the sender keeps the request, and a rejection would make it back off
        }
        if (waitingBytes + bytes > node.budgets().backlog().limit(MAX_WAITING_BYTES)) {
            return false;
        }
        setWaitingBytes(waitingBytes + bytes);
        waiting.add(request);
        return true;
    }

    private void setWaitingBytes(long bytes) {
        node.budgets().backlog().changed(waitingBytes, bytes);
        waitingBytes = bytes;
    }

    private boolean isTransferring() {
        return node.core().transferTarget() != null;
    }

    void leaderChanged() {
        latestSessions = null;
        if (evaluations != null) {
            evaluations.clear();
        }
        waiting.clear();
        setWaitingBytes(0);
        becomeReady();
    }

    /** Resumes waiting requests after a failed transfer, or after a snapshot brought this leader into its own term. */
    void tick() {
        becomeReady();
        resumeWaiting();
    }

    /**
     * Starts accepting appends once an entry of this leader's term is applied. All entries of earlier leaders are then
     * applied, and only configurations can have been appended since.
     */
    void becomeReady() {
        if (node.config().isWitness()) {
            return;
        }
        if (latestSessions != null || !node.isLeader() || !node.hasAppliedOwnTerm()) {
            return;
        }
        configurationIndex = 0;
        latestSessions = refresh(appliedSessions.copy());
        if (evaluations != null) {
            evaluations.open();
        }
        resumeWaiting();
    }

    private void resumeWaiting() {
        if (latestSessions == null || isTransferring()) {
            return;
        }
        setWaitingBytes(0);
        for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) {
            next.run();
        }
    }

    static AppendRefused rejection(Append append, Refusal reason, long expectedSequence) {
        return new AppendRefused(append.session(), append.firstSequence(), reason, expectedSequence);
    }

    static AppendRefused outOfSequence(Append append, long next) {
        String detail = String.format(Locale.ROOT, "The session expects sequence number %d; retry from there.", next);
        return rejection(append, new Refusal(Refusal.Code.OUT_OF_SEQUENCE, null, detail), next);
    }
}
