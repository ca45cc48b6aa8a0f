package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pando.ClosedException;
import dev.pando.ClusterReplacedException;
import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.NoLeaderException;
import dev.pando.OutcomeUnknownException;
import dev.pando.OverloadedException;
import dev.pando.UnknownGroupException;
import dev.pando.recipes.thread.LeaseTimer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Runs one candidate in virtual time, against a fake lock whose responses the test controls. */
final class CandidacyTest {
    private static final long LEASE_MS = 1_000;
    private static final long MILLI = 1_000_000;

    private final VirtualTimer timer = new VirtualTimer();
    private final FakeMachine machine = new FakeMachine();
    private final List<String> notifications = new ArrayList<>();

    private Candidacy run(ElectionListener listener, Executor executor) {
        return run(LEASE_MS, listener, executor);
    }

    private Candidacy run(long leaseMs, ElectionListener listener, Executor executor) {
        LockCommand.TryLock attempt = new LockCommand.TryLock("e", "ann", leaseMs);
        Candidacy candidacy = new Candidacy(new ReplicatedLock(machine), attempt, listener, executor, timer);
        candidacy.begin();
        timer.runFor(0);
        return candidacy;
    }

    private Candidacy run() {
        return run(new RecordingListener(), Runnable::run);
    }

    private @Nullable LockHolder holder() {
        return machine.locks.query(new LockCommand.Lookup("e")).holder();
    }

    private class RecordingListener implements ElectionListener {
        @Override
        public void elected(long token) {
            notifications.add("elected " + token);
        }

        @Override
        public void deposed() {
            notifications.add("deposed");
        }
    }

    @Test
    void candidateStaysElectedWhileItRenewsAndReleasesOnClose() {
        Candidacy candidacy = run();
        timer.runFor(60_000);
        assertThat(candidacy.token()).isEqualTo(OptionalLong.of(1));
        assertThat(notifications).containsExactly("elected 1");
        candidacy.close();
        assertThat(candidacy.isElected()).isFalse();
        timer.runFor(0);
        assertThat(notifications).containsExactly("elected 1", "deposed");
        assertThat(holder()).isNull();
        assertThat(timer.hasEnded).isTrue();
    }

    /** The rest of the lease is a margin: the rounding of replicated time, and a tenth for clock drift. */
    @Test
    void leaderWithoutResponsesIsDeposedAfterEightTenthsOfItsLease() {
        Candidacy candidacy = run();
        machine.isUnresponsive = true;
        timer.runFor(799);
        assertThat(candidacy.isElected()).isTrue();
        timer.runFor(1);
        assertThat(candidacy.isElected()).isFalse();
        assertThat(notifications).containsExactly("elected 1", "deposed");
    }

    /** An application that has seen its leadership end has stopped its work, and needs a new election to resume it. */
    @Test
    void lateRenewalDoesNotReviveAnExpiredToken() {
        Candidacy candidacy = run();
        machine.delaysResponses = true;
        timer.runFor(799);
        timer.runAndStall(2, machine::deliverResponses); // arrives in time, but is handled too late
        assertThat(candidacy.isElected()).isFalse();
        timer.runFor(0); // deposed, and elected again
        assertThat(candidacy.token()).isEqualTo(OptionalLong.of(4));
        assertThat(notifications).containsExactly("elected 1", "deposed", "elected 4");
    }

    @Test
    void closeReleasesTheLockOnlyAfterTheListenerIsNotified() {
        Deque<Runnable> waiting = new ArrayDeque<>();
        Candidacy candidacy = run(new RecordingListener(), waiting::add);
        waiting.remove().run();
        CompletableFuture<Void> closed = candidacy.closeAsync();
        timer.runFor(0);
        assertThat(candidacy.isElected()).isFalse();
        assertThat(holder()).isNotNull();
        assertThat(closed).isNotDone();
        waiting.remove().run();
        assertThat(closed).isCompleted();
        assertThat(notifications).containsExactly("elected 1", "deposed");
        assertThat(holder()).isNull();
    }

    @Test
    void deposedLeaderReleasesTheLockOnlyAfterTheListenerIsNotified() {
        Deque<Runnable> waiting = new ArrayDeque<>();
        run(new RecordingListener(), waiting::add);
        waiting.remove().run();
        machine.delaysResponses = true; // the renewal extends the lease, but the candidate does not learn that
        timer.runFor(LEASE_MS);
        assertThat(holder()).extracting(LockHolder::token).isEqualTo(1L);

        waiting.remove().run();

        assertThat(notifications).containsExactly("elected 1", "deposed");
        assertThat(holder()).isNull();
    }

    /** The listener is never called, but the candidacy must still renew its lease and release it on close. */
    @Test
    void throwingExecutorDoesNotEndTheCandidacy() {
        Candidacy candidacy = run(new RecordingListener(), task -> {
            throw new IllegalStateException("The executor has stopped.");
        });
        assertThat(candidacy.trouble()).containsInstanceOf(IllegalStateException.class);
        timer.runFor(60_000);
        assertThat(candidacy.isElected()).isTrue();
        candidacy.close();
        timer.runFor(0);
        assertThat(holder()).isNull();
        assertThat(timer.hasEnded).isTrue();
    }

    @Test
    void lockGrantedAfterCloseIsReleased() {
        machine.delaysResponses = true;
        Candidacy candidacy = run();
        CompletableFuture<Void> closed = candidacy.closeAsync();
        timer.runFor(0);
        assertThat(holder()).isNotNull();
        assertThat(closed).isNotDone();
        machine.deliverResponses();
        assertThat(closed).isCompleted();
        assertThat(holder()).isNull();
        assertThat(notifications).isEmpty();
        assertThat(timer.hasEnded).isTrue();
    }

    /** A blind attempt could take the lock from other candidates without this candidate learning of it. */
    @Test
    void candidateSubmitsNoFurtherAttemptWhileItsMemberHasNoLeader() {
        machine.failure = new NoLeaderException("No member responds.");
        Candidacy candidacy = run();
        timer.runFor(60_000);
        assertThat(machine.commands).hasSize(1);
        assertThat(candidacy.trouble()).containsInstanceOf(NoLeaderException.class);
        machine.failure = null;
        timer.runFor(60_000);
        assertThat(candidacy.isElected()).isTrue();
        assertThat(candidacy.trouble()).isEmpty();
    }

    @Test
    void candidacyEndsWhenItsMemberCloses() {
        Candidacy candidacy = run();
        machine.failure = new ClosedException("The member is closed.");
        timer.runFor(60_000);
        assertThat(notifications).containsExactly("elected 1", "deposed");
        assertThat(candidacy.isElected()).isFalse();
        assertThat(candidacy.trouble()).containsInstanceOf(ClosedException.class);
        assertThat(timer.hasEnded).isTrue();
    }

    @Test
    void replacedClusterDeposesTheLeaderAtItsNextRenewal() {
        Candidacy candidacy = run();
        machine.failure = new ClusterReplacedException("The cluster was replaced.");

        timer.runFor(LEASE_MS / 3 + 1);

        assertThat(notifications).containsExactly("elected 1", "deposed");
        assertThat(candidacy.trouble()).containsSame(machine.failure);
        assertThat(candidacy.closeAsync()).isCompleted();
    }

    @Test
    void deletedGroupEndsAHeldLockAtItsNextRenewal() {
        LockHandle handle = new ReplicatedLock(machine)
                .acquisition("e", "ann", Duration.ofMillis(LEASE_MS), Duration.ZERO, timer)
                .await()
                .orElseThrow();
        machine.failure = new UnknownGroupException("The group was deleted.");

        timer.runFor(LEASE_MS / 3 + 1);

        assertThat(handle.lost()).isCompleted();
        assertThat(timer.hasEnded).isTrue();
    }

    @Test
    void closingWithoutAQuorumTimesOutAndStillReleases() {
        Candidacy candidacy = run(60_000, new RecordingListener(), Runnable::run);
        machine.failure = new OverloadedException("Too many commands are pending.");
        CompletableFuture<Void> closed = candidacy.closeAsync();
        timer.runFor(4_999);
        assertThat(closed).isNotDone();
        timer.runFor(1);
        assertThat(closed).isCompleted();
        assertThat(candidacy.trouble()).containsInstanceOf(OutcomeUnknownException.class);
        machine.failure = null;
        timer.runFor(250);
        assertThat(holder()).isNull();
        assertThat(timer.hasEnded).isTrue();
    }

    @Test
    void closingDropsEveryElectedCallThatHasNotStarted() {
        Deque<Runnable> waiting = new ArrayDeque<>();
        Candidacy candidacy = run(new RecordingListener(), waiting::add);
        timer.runAndStall(2 * LEASE_MS, () -> {});
        timer.runFor(5 * LEASE_MS);
        assertThat(waiting).as("elected, deposed and elected again").hasSize(3);

        assertThat(candidacy.closeAsync()).isCompleted();
        assertThat(holder()).isNull();
        waiting.forEach(Runnable::run);
        assertThat(notifications).isEmpty();
    }

    @Test
    void aStalledExecutorDelaysTheReleaseByTenSeconds() {
        Deque<Runnable> waiting = new ArrayDeque<>();
        Candidacy candidacy = run(60_000, new RecordingListener(), waiting::add);
        waiting.remove().run();
        CompletableFuture<Void> closed = candidacy.closeAsync();
        timer.runFor(9_999);
        assertThat(holder()).isNotNull();
        timer.runFor(1);
        assertThat(holder()).isNull();
        assertThat(closed).isCompleted();
    }

    @Test
    void closingWhereBlockingIsRefusedFailsButStillReleases() {
        machine.refusesToBlock = true;
        Candidacy candidacy = run();
        machine.delaysResponses = true;
        assertThatIllegalStateException().isThrownBy(candidacy::close).withMessageContaining("closeAsync()");
        assertThat(notifications).containsExactly("elected 1", "deposed");
        assertThat(holder()).isNull();
    }

    @Test
    void anAttemptWithAnUnknownOutcomeHoldsTheLockForTenSecondsAtMost() {
        machine.losesResponses = true;
        run(Long.MAX_VALUE, new RecordingListener(), Runnable::run).close();
        assertThat(holder()).isEqualTo(new LockHolder("ann", 1, 10_000));
        assertThat(notifications).isEmpty();
        assertThat(timer.hasEnded).isTrue();
    }

    @Test
    void anUnknownOutcomeNeverReleasesARivalWithTheSameLabel() {
        machine.locks.apply(new ScriptedContext(77, 0), new LockCommand.TryLock("e", "ann", 500));
        machine.losesResponses = true;
        run().close();
        assertThat(holder()).isEqualTo(new LockHolder("ann", 77, 500));
    }

    @Test
    void anEndlessLeaseIsWonWithinASecondOfAVacancyAndKept() {
        machine.locks.apply(new ScriptedContext(77, 0), new LockCommand.TryLock("e", "bob", Long.MAX_VALUE));
        Candidacy candidacy = run(Long.MAX_VALUE, new RecordingListener(), Runnable::run);
        timer.runFor(30_000);
        assertThat(machine.commands).hasSize(1);
        machine.locks.apply(new ScriptedContext(78, 30_000), new LockCommand.Unlock("e", 77));
        timer.runFor(1_000);
        assertThat(holder()).isEqualTo(new LockHolder("ann", 2, Long.MAX_VALUE));
        timer.runFor(TimeUnit.DAYS.toMillis(1));
        assertThat(candidacy.token()).hasValue(2);
        candidacy.close();
        assertThat(notifications).containsExactly("elected 2", "deposed");
        assertThat(holder()).isNull();
    }

    /** Behaves like one of Pando's futures on one of Pando's threads. */
    private static final class NonBlockingFuture<T> extends CompletableFuture<T> {
        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new NonBlockingFuture<>();
        }

        @Override
        public T get(long timeout, TimeUnit unit) {
            throw new IllegalStateException("This thread must not block.");
        }
    }

    private static final class VirtualTimer implements LeaseTimer {
        private final PriorityQueue<Task> tasks =
                new PriorityQueue<>(Comparator.comparingLong(Task::atNanos).thenComparingLong(Task::number));
        private long nowNanos;
        private long scheduled;
        private boolean hasEnded;

        private record Task(long atNanos, long number, Runnable work) {}

        @Override
        public long nanoTime() {
            return nowNanos;
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            tasks.add(new Task(nowNanos + Math.max(0, delayNanos), scheduled++, task));
        }

        @Override
        public void end() {
            hasEnded = true;
            tasks.clear();
        }

        /** Runs an action now, and then advances the clock without running the tasks that fall due. */
        void runAndStall(long ms, Runnable action) {
            action.run();
            nowNanos += ms * MILLI;
        }

        void runFor(long ms) {
            long until = nowNanos + ms * MILLI;
            for (Task next = tasks.peek(); next != null && next.atNanos <= until; next = tasks.peek()) {
                tasks.remove();
                nowNanos = Math.max(nowNanos, next.atNanos);
                next.work.run();
            }
            nowNanos = until;
        }
    }

    private final class FakeMachine implements Machine<LockCommand, LockCommand.Result> {
        private final LockMachine locks = new LockMachine();
        private final List<LockCommand> commands = new ArrayList<>();
        private final Deque<Runnable> responses = new ArrayDeque<>();
        private boolean delaysResponses;
        private boolean isUnresponsive;
        private boolean refusesToBlock;
        private boolean losesResponses;
        private @Nullable RuntimeException failure;

        void deliverResponses() {
            delaysResponses = false;
            while (!responses.isEmpty()) {
                responses.remove().run();
            }
        }

        private CompletableFuture<LockCommand.Result> respond(Supplier<LockCommand.Result> work) {
            if (failure != null) {
                return CompletableFuture.failedFuture(failure);
            }
            CompletableFuture<LockCommand.Result> result =
                    refusesToBlock ? new NonBlockingFuture<>() : new CompletableFuture<>();
            if (!isUnresponsive) {
                LockCommand.Result found = work.get();
                if (losesResponses) {
                    return CompletableFuture.failedFuture(new OutcomeUnknownException("The response was lost."));
                }
                responses.add(() -> result.complete(found));
                if (!delaysResponses) {
                    deliverResponses();
                }
            }
            return result;
        }

        @Override
        public CompletableFuture<LockCommand.Result> submitAsync(LockCommand command) {
            commands.add(command);
            return respond(() -> locks.apply(new ScriptedContext(commands.size(), timer.nowNanos / MILLI), command));
        }

        @Override
        public CompletableFuture<LockCommand.Result> readAsync(LockCommand query, Consistency consistency) {
            return respond(() -> locks.query(query));
        }

        @Override
        public MachineType<LockCommand, LockCommand.Result> type() {
            return ReplicatedLock.type("locks");
        }

        @Override
        public LockCommand.Result submit(LockCommand command) {
            throw new UnsupportedOperationException();
        }

        @Override
        public LockCommand.Result submit(LockCommand command, Duration timeout) {
            throw new UnsupportedOperationException();
        }

        @Override
        public LockCommand.Result read(LockCommand query) {
            throw new UnsupportedOperationException();
        }

        @Override
        public LockCommand.Result read(LockCommand query, Consistency consistency) {
            throw new UnsupportedOperationException();
        }
    }
}
