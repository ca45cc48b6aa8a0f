package dev.pando.runtime.node;

import dev.pando.ClosedException;
import dev.pando.runtime.append.AcceptedCalls;
import dev.pando.runtime.append.MemberSession;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.log.AsyncLogWriter;
import dev.pando.runtime.membership.WindDown;
import dev.pando.runtime.session.Session;
import dev.pando.runtime.session.SessionTable;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.runtime.statemachine.query.RunningQueries;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes a graceful stop invisible to the application's callers. The member rejects new calls, and then waits for three
 * things in turn:
 *
 * <ol>
 *   <li>The accepted calls are committed, and their results are applied.
 *   <li>The commands are committed that remove its waiting callers from the state machines, such as from a lock's queue.
 *   <li>Its own disk has the acknowledged entries, so that a local read sees them after a restart.
 * </ol>
 *
 * <p>The member gives up after {@link #TIMEOUT_NANOS}, or earlier if it applies nothing. If slow queries are what holds
 * up its commands, it gives up on those queries first. It does not wait for commits once it has long been without a
 * quorum. Runs on the node's event loop.
 */
public final class CallWindDown implements WindDown {
    public static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** How long the member may apply nothing, unless {@link #ELECTION_TIMEOUTS} take longer. */
    private static final long MIN_STALL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Long enough to replace a leader that has just failed. */
    private static final int ELECTION_TIMEOUTS = 2;

    /** The conditions change on several loops, and a tick would add too much to every close. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final NodeContext node;
    private final MemberSession memberSession;
    private final AcceptedCalls acceptedCalls;
    private final SessionTable sessions;
    private final AsyncLogWriter writer;
    private final Owner owner;

    /** Counted from the loss of the quorum, which may long precede the close. */
    private long ticksWithoutQuorum;

    /** Null while the member accepts calls. */
    private @Nullable Attempt current;

    /** What this class needs from the components that are created after it. */
    interface Owner {
        @Nullable StateMachineRunner machines();

        boolean isChangingLeader();

        boolean isClosing();

        /** Releases what a session still holds in the state machines. */
        CompletableFuture<?> cleanUpAfter(long session);
    }

    CallWindDown(
            NodeContext node,
            MemberSession memberSession,
            AcceptedCalls acceptedCalls,
            SessionTable sessions,
            AsyncLogWriter writer,
            Owner owner) {
        this.node = node;
        this.memberSession = memberSession;
        this.acceptedCalls = acceptedCalls;
        this.sessions = sessions;
        this.writer = writer;
        this.owner = owner;
    }

    void tick() {
        // During a leadership transfer the member stays ready, so the application still sends it calls.
        boolean isReadyInTransfer = current == null && owner.isChangingLeader();
        ticksWithoutQuorum = node.core().canCommit() || isReadyInTransfer ? 0 : ticksWithoutQuorum + 1;
    }

    @Override
    public CompletableFuture<Void> begin(String rejection) {
        if (current != null) {
            return current.finished;
        }
        Attempt attempt = new Attempt();
        current = attempt;
        attempt.rejectCalls(rejection);
        return attempt.finished;
    }

    @Override
    public void cancel() {
        current = null;
        memberSession.acceptAppends();
        acceptedCalls.acceptRequests();
    }

    private boolean hasLostQuorum() {
        long limit = (long) ELECTION_TIMEOUTS * node.config().electionTicks();
        return ticksWithoutQuorum >= limit && !node.core().canCommit();
    }

    private boolean areCallsFinished() {
        boolean areAllCommitted = memberSession.isIdle() && acceptedCalls.isEmpty();
        return (areAllCommitted || hasLostQuorum()) && areResultsApplied();
    }

    private boolean areResultsApplied() {
        Session own = sessions.get(memberSession.id());
        return own == null || appliedIndex() >= own.lastIndex();
    }

    private long appliedIndex() {
        StateMachineRunner machines = owner.machines();
        return machines == null ? node.appliedIndex() : machines.progress().index();
    }

    /** One wind-down. A leave that fails cancels it. */
    private final class Attempt {
        private final CompletableFuture<Void> finished = new CompletableFuture<>();
        private final long startNanos = node.loop().nanoTime();

        /** The applied index at the last poll. The next field is when that index last changed. */
        private long progressIndex;

        private long progressNanos = startNanos;

        /** Whether the member has begun to give up on slow queries. */
        private boolean abandonsQueries;

        void rejectCalls(String rejection) {
            acceptedCalls.rejectRequests(rejection);
            await(() -> !acceptedCalls.isQueueingBatch() || hasLostQuorum(), () -> {
                memberSession.rejectAppends(rejection);
                finishCalls();
            });
        }

        private void finishCalls() {
            StateMachineRunner machines = owner.machines();
            if (machines == null) {
                await(CallWindDown.this::areCallsFinished, this::persist);
                return;
            }
            CompletableFuture<?> abandoned = machines.reader().abandonLocalWaits();
            await(() -> areCallsFinished() || isStuck(), () -> cleanUp(abandoned));
        }

        /**
         * The session's cleanup covers the callers that began to wait after the others were abandoned. A member that only
         * leaves may keep running with its session, so the leader cleans that up after the removal.
         */
        private void cleanUp(CompletableFuture<?> abandoned) {
            CompletableFuture<?> ended = owner.isClosing()
                    ? owner.cleanUpAfter(memberSession.id())
                    : CompletableFuture.completedFuture(true);
            long deadlineNanos = node.loop().nanoTime() + node.config().electionTimeoutNanos();
            BooleanSupplier isDone = () -> abandoned.isDone() && ended.isDone();
            BooleanSupplier isLate = () -> node.loop().nanoTime() - deadlineNanos >= 0;
            await(() -> isDone.getAsBoolean() || isLate.getAsBoolean() || hasLostQuorum() || isStuck(), this::persist);
        }

        private void persist() {
            long committed = node.commitIndex();
            await(() -> node.core().durableIndex() >= committed || writer.awaitsSpace(), () -> finished.complete(null));
        }

        private void await(BooleanSupplier condition, Runnable next) {
            if (current != this) {
                return;
            }
            long nowNanos = node.loop().nanoTime();
            noteProgress(nowNanos);
            abandonBlockingQuery(nowNanos);
            boolean isOutOfTime = nowNanos - startNanos >= TIMEOUT_NANOS || isStalled(nowNanos);
            if (node.isStopped() || isOutOfTime || condition.getAsBoolean()) {
                next.run();
            } else {
                node.loop().schedule(POLL_NANOS, () -> await(condition, next));
            }
        }

        private void noteProgress(long nowNanos) {
            long applied = appliedIndex();
            if (applied != progressIndex) {
                progressIndex = applied;
                progressNanos = nowNanos;
            }
        }

        /** A read can fail without harm, whereas the outcome of a command would be unknown. */
        private void abandonBlockingQuery(long nowNanos) {
            StateMachineRunner machines = owner.machines();
            boolean areCommandsWaiting = !memberSession.isIdle() || !areResultsApplied();
            if (machines == null || !areCommandsWaiting) {
                return;
            }
            RunningQueries running = machines.reader().running();
            if (!running.isLoopHeld()) {
                return;
            }
            if (!abandonsQueries && (isStalled(nowNanos) || isStuck())) {
                abandonsQueries = true;
                progressNanos = nowNanos;
            }
            if (abandonsQueries) {
                running.abandonSlowQuery(new ClosedException("The member is closing, and cancelled this slow query."));
            }
        }

        /** A member that has abandoned a query may count as stuck until the next tick, so only time limits the wait. */
        private boolean isStuck() {
            StateMachineRunner machines = owner.machines();
            return !abandonsQueries && machines != null && machines.stuck().problem() != null;
        }

        private boolean isStalled(long nowNanos) {
            long stallNanos =
                    Math.max(MIN_STALL_NANOS, ELECTION_TIMEOUTS * node.config().electionTimeoutNanos());
            return nowNanos - progressNanos >= stallNanos;
        }
    }
}
