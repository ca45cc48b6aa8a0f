package dev.pando.runtime.append;

import dev.pando.internal.service.Evaluator;
import dev.pando.runtime.append.EvaluationBatch.Command;
import dev.pando.runtime.append.EvaluationBatch.Result;
import dev.pando.runtime.catalog.EvaluatedMachines;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.session.Session;
import dev.pando.transport.Packet.Append;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Holds the commands of {@link Evaluator}s on the leader, has them evaluated in batches, and appends their effects. A
 * session's sequence numbers have no gaps, so its other appends wait behind those commands. Runs on the node's loop.
 *
 * <p>An effect is valid only on the state that its handler saw. Three rules ensure that:
 *
 * <ol>
 *   <li>There is one batch at a time, and it is evaluated after all earlier effects were applied.
 *   <li>A batch is appended only under the leadership that formed it.
 *   <li>Its effects are appended in order. If one is no longer allowed, the later ones are discarded with it.
 * </ol>
 *
 * <p>A full log or a leadership transfer only delays the effects, so that their handlers need not run again.
 *
 * <p>A batch spans state machines, or a session that alternates between two would get one command into each batch.
 */
final class EvaluationQueue {
    private static final int MAX_BATCH_COMMANDS = 1024;
    private static final int MAX_PROPOSAL_BYTES = 512 << 10;

    private final NodeContext node;
    private final Admission admission;
    private final EvaluatedMachines machines;
    private final EffectSource source;
    private final AttendanceWatch attendance;
    private final SessionLines lines;
    private final ReturningCallers returning;
    private final TransferGate transfers;
    private final BacklogSweep sweep = new BacklogSweep();

    /** The value of {@link SessionLines#urgentDepartures} when all sessions last had a batch. */
    private long urgentDepartures;

    /** The log has no effect after this index, and no urgent command that has waited here. */
    private long lastEffectIndex;

    /** Null between batches. */
    private @Nullable EvaluationBatch batch;

    /** Whether {@link #batch} has returned from the state machine loop. */
    private boolean isEvaluated;

    /** The leader's rules for all appends. */
    interface Admission {
        /** Returns whether this member is a leader that may append now. Only then are the other methods called. */
        boolean isAccepting();

        /** Returns the session of an append whose commands may be evaluated and appended; otherwise null. */
        @Nullable Session sessionToEvaluate(Append append);

        /** Returns whether an append that needs no evaluation has an urgent command, such as a lock's renewal. */
        boolean isUrgent(Append append);

        /** Returns whether a state machine's migrations and deadlines may be evaluated and appended. */
        boolean mayEvaluate(int machine);

        /** Appends, rejects or drops a request that needs no evaluation. */
        void decide(ReceivedAppend request);

        /** Returns false if the log accepts no entries at the moment. */
        boolean append(@Nullable Session session, int machine, List<byte[]> payloads);
    }

    EvaluationQueue(
            NodeContext node,
            Admission admission,
            EvaluatedMachines machines,
            EffectSource source,
            AttendanceWatch attendance) {
        this.attendance = attendance;
        this.node = node;
        this.admission = admission;
        this.machines = machines;
        this.source = source;
        this.lines = new SessionLines(node.budgets().backlog());
        this.returning = new ReturningCallers(node.loop());
        this.transfers = new TransferGate(source, node.config().electionTicks() / 2);
    }

    /** Called once the node has applied all entries of earlier leaders. The state machines may still lag. */
    void open() {
        lastEffectIndex = node.appliedIndex();
        advance();
    }

    /** Drops all requests, which their senders retry with the next leader. */
    void clear() {
        if (batch != null) {
            batch.cancel();
        }
        batch = null;
        lines.clear();
        returning.clear();
        sweep.reset();
        transfers.clear();
        machines.makeAllDue();
        source.leaderChanged();
    }

    boolean isIdle() {
        return batch == null && lines.isEmpty() && !transfers.isWaiting();
    }

    /** See {@link TransferGate}. */
    void afterSideTasks(Runnable transfer) {
        transfers.add(transfer);
        if (transfers.isWaiting()) {
            machines.makeAllDue();
            advance();
        }
    }

    void keepSideTasksEnded() {
        transfers.keepSideTasksEnded();
    }

    /** Returns the replicated time at which a batch is due without a command, or {@code Long.MAX_VALUE}. */
    long dueMs() {
        return admission.isAccepting() ? machines.earliestDueMs(admission::mayEvaluate) : Long.MAX_VALUE;
    }

    boolean hasRequestsOf(long session) {
        return lines.has(session);
    }

    boolean mustHold(Append append) {
        return machines.contains(append.machine()) || lines.has(append.session());
    }

    void add(ReceivedAppend request, Session session) {
        Append append = request.append();
        long next = lines.nextSequence(session);
        if (request.endSequence() <= next) {
            updateTimeouts(append);
            return; // a retry, whose sender gets the outcomes of the first transmission
        }
        if (append.firstSequence() > next) {
            request.reject(AppendAdmission.outOfSequence(append, next));
        } else if (!lines.hasCapacityFor(append)) {
            request.reject(AppendAdmission.rejection(append, AppendAdmission.OVERLOADED, next));
        } else {
            request.isUrgent = !machines.contains(append.machine()) && admission.isUrgent(append);
            lines.add(request);
            returning.arrived(append.payloads().size());
            if (batch == null) {
                startBatch();
            }
        }
    }

    /** Shortens the timeouts of a session's waiting commands to those that an append states. */
    void updateTimeouts(Append update) {
        Append.Timeouts timeouts = update.timeouts();
        if (timeouts != null && lines.has(update.session())) {
            long nowNanos = node.loop().nanoTime();
            lines.of(update.session()).forEach(request -> request.deadlines().shorten(timeouts, nowNanos));
        }
    }

    void tick() {
        transfers.tick();
        if (!admission.isAccepting()) {
            return;
        }
        boolean hasAttendanceChanged = attendance.takeChange();
        if (hasAttendanceChanged || transfers.isWaiting()) {
            machines.makeAllDue();
        }
        advance();
    }

    /** Takes the next step, if one is possible. Also called on each tick and after each commit. */
    void advance() {
        if (!admission.isAccepting()) {
            return;
        }
        if (batch != null && isEvaluated) {
            appendResults(batch);
        }
        boolean areEffectsCommitted = node.appliedIndex() >= lastEffectIndex;
        if (batch == null) {
            transfers.openIfSettled(areEffectsCommitted);
        }
        if (areEffectsCommitted) {
            returning.batchCommitted();
        }
        boolean isDue = !lines.isEmpty() || dueMs() <= node.core().replicatedTimeMs();
        if (batch == null && isDue && admission.isAccepting()) {
            startBatch();
        }
    }

    /** Starts an empty batch. It is filled later, so that it includes the commands that arrive meanwhile. */
    private void startBatch() {
        EvaluationBatch next = new EvaluationBatch(lastEffectIndex);
        batch = next;
        isEvaluated = false;
        if (source.appliedIndex() >= next.afterIndex) {
            node.executeUnlessStopped(() -> awaitCallers(next));
        } else {
            source.whenApplied(next.afterIndex, () -> awaitCallers(next));
        }
    }

    private void awaitCallers(EvaluationBatch next) {
        if (!next.isCancelled()) {
            returning.await(() -> evaluate(next));
        }
    }

    private void evaluate(EvaluationBatch next) {
        if (admission.isAccepting()) {
            fill(next);
        }
        if (next.machines.isEmpty()) {
            batch = null;
        } else {
            source.evaluate(next, () -> onEvaluated(next));
        }
    }

    private void fill(EvaluationBatch next) {
        next.attendance = attendance.current();
        for (int machine : machines.due(admission::mayEvaluate)) {
            next.machines.put(machine, machines.basisOf(machine));
        }
        if (lines.isEmpty()) {
            return;
        }
        long nowNanos = node.loop().nanoTime();
        boolean isSweepDue = sweep.beginBatch(nowNanos);
        List<List<Command>> bySession = waitingCommands(isSweepDue ? Integer.MAX_VALUE : MAX_BATCH_COMMANDS);
        if (isSweepDue) {
            sweep.markLate(bySession, nowNanos);
        }
        List<Command> urgent = commandsBeforeUrgentRequest();
        next.commands.addAll(urgent.isEmpty() ? rejectionsFirst(bySession, nowNanos) : urgent);
        for (Command command : next.commands) {
            next.machines.computeIfAbsent(command.append().machine(), machines::basisOf);
        }
    }

    /** Returns the commands of the sessions in the order of their turns, until there are enough. No list is empty. */
    private List<List<Command>> waitingCommands(int enough) {
        List<List<Command>> bySession = new ArrayList<>();
        int count = 0;
        for (long id : lines.sessions()) {
            if (count >= enough) {
                break;
            }
            List<Command> commands = commandsOf(id, /* endsAtUrgent= */ false);
            if (!commands.isEmpty()) {
                bySession.add(commands);
                count += commands.size();
            }
        }
        return bySession;
    }

    /**
     * Returns the commands that hold up urgent requests, which get a batch to themselves. After such a request has
     * left, all sessions get a batch, so that urgent commands cannot starve them.
     */
    private List<Command> commandsBeforeUrgentRequest() {
        boolean isTurnOfAll = urgentDepartures != lines.urgentDepartures();
        urgentDepartures = lines.urgentDepartures();
        List<Command> commands = new ArrayList<>();
        for (long id : isTurnOfAll ? List.<Long>of() : lines.urgentSessions()) {
            if (commands.size() < MAX_BATCH_COMMANDS) {
                commands.addAll(commandsOf(id, /* endsAtUrgent= */ true));
            }
        }
        return commands;
    }

    /** Moves up the commands at the front of each line that need no handler, so that their callers need not wait. */
    private static List<Command> rejectionsFirst(List<List<Command>> bySession, long nowNanos) {
        List<Command> rejected = new ArrayList<>();
        List<Command> others = new ArrayList<>();
        for (List<Command> commands : bySession) {
            int count = 0;
            while (count < commands.size() && commands.get(count).rejection(nowNanos) != null) {
                count++;
            }
            rejected.addAll(commands.subList(0, count));
            if (others.size() < MAX_BATCH_COMMANDS) {
                others.addAll(commands.subList(count, commands.size()));
            }
        }
        rejected.addAll(others);
        return rejected;
    }

    /** Passes over appends for other state machines, which enter the log between the effects. */
    private List<Command> commandsOf(long id, boolean endsAtUrgent) {
        Session session = moveToCommand(id);
        if (session == null) {
            return List.of();
        }
        List<Command> commands = new ArrayList<>();
        long sequence = session.lastSequence() + 1;
        for (ReceivedAppend request : lines.of(id)) {
            Append append = request.append();
            if (endsAtUrgent && request.isUrgent) {
                break;
            }
            if (admission.sessionToEvaluate(append) != null) {
                for (; sequence < request.endSequence(); sequence++) {
                    commands.add(new Command(append, sequence, request.deadlines()));
                }
            }
            sequence = request.endSequence();
        }
        return commands;
    }

    /**
     * Decides the requests at the front of a session's line, until the session's next payload must be evaluated.
     *
     * @return the session, or null if its line is now empty
     */
    private @Nullable Session moveToCommand(long id) {
        for (ReceivedAppend first = lines.first(id); first != null; first = lines.first(id)) {
            Session session = admission.sessionToEvaluate(first.append());
            if (session != null && holdsNextPayload(first, session)) {
                return session;
            }
            lines.removeFirst(id);
            admission.decide(first);
            if (first.isUrgent) {
                lastEffectIndex = node.core().lastIndex(); // so that its result does not wait for the next handler
            }
            first.onAppended().run();
        }
        return null;
    }

    private static boolean holdsNextPayload(ReceivedAppend request, Session session) {
        long next = session.lastSequence() + 1;
        return request.append().firstSequence() <= next && next < request.endSequence();
    }

    private void onEvaluated(EvaluationBatch evaluated) {
        if (evaluated.isCancelled()) {
            return;
        }
        if (evaluated.dueMs.isEmpty()) {
            batch = null; // the next tick tries again, or rejects the commands of a halted state machine
            return;
        }
        evaluated.dueMs.forEach((machine, dueMs) ->
                machines.evaluated(machine, Objects.requireNonNull(evaluated.machines.get(machine)), dueMs));
        if (evaluated.isAttendanceUsed) {
            attendance.onUsed(Objects.requireNonNull(evaluated.attendance));
        }
        isEvaluated = true;
        int commands = evaluated.commands.size();
        boolean wasFull = commands >= MAX_BATCH_COMMANDS || evaluated.decidedCommands < commands;
        sweep.evaluated(evaluated.evaluatedCommands);
        returning.batchAppended(wasFull ? 0 : commands); // after a full batch, the next has no capacity for its callers
        advance();
    }

    private void appendResults(EvaluationBatch evaluated) {
        Queue<Result> results = evaluated.results;
        while (!results.isEmpty()) {
            Result first = results.element();
            Session session = first.command == null ? null : sessionExpecting(first.command);
            boolean isAllowed = first.command == null ? admission.mayEvaluate(first.machine) : session != null;
            if (!isAllowed) {
                machines.makeAllDue(); // the due times, too, followed from the discarded effects
                break;
            }
            List<byte[]> payloads = firstProposal(results);
            boolean isAppended = admission.append(session, first.machine, payloads);
            if (!isAppended) {
                return;
            }
            lastEffectIndex = node.core().lastIndex();
            payloads.forEach(appended -> results.remove());
            if (session != null) {
                afterAppend(session);
            }
        }
        if (lines.isEmpty()) {
            sweep.reset();
        }
        batch = null;
    }

    /** Returns a command's session, or null unless the command is still the next one that the session may append. */
    @SuppressWarnings("ReferenceEquality") // a transmission that was rejected must never enter the log
    private @Nullable Session sessionExpecting(Command command) {
        Session session = moveToCommand(command.append().session());
        if (session == null || session.lastSequence() + 1 != command.sequence()) {
            return null;
        }
        return Objects.requireNonNull(lines.first(session.id())).append() == command.append() ? session : null;
    }

    private void afterAppend(Session session) {
        ReceivedAppend request = Objects.requireNonNull(lines.first(session.id()));
        request.acceptBefore(session.lastSequence() + 1);
        request.onAppended().run();
        moveToCommand(session.id());
        lines.moveToEnd(session.id());
    }

    private static List<byte[]> firstProposal(Queue<Result> results) {
        Result first = results.element();
        List<byte[]> payloads = new ArrayList<>();
        long bytes = 0;
        for (Result result : results) {
            bytes += result.payload.length;
            if (!payloads.isEmpty() && (bytes > MAX_PROPOSAL_BYTES || !mayShareProposal(first, result))) {
                break;
            }
            payloads.add(result.payload);
        }
        return payloads;
    }

    @SuppressWarnings("ReferenceEquality") // comparing the payloads would be slow
    private static boolean mayShareProposal(Result first, Result later) {
        return first.command != null
                && later.command != null
                && first.command.append() == later.command.append()
                && first.machine == later.machine;
    }
}
