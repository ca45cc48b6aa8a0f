package dev.pando.cli.recipes;

import static dev.pando.cli.ExpectedExitCodes.DIED_OF_SIGTERM;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.AccessDeniedException;
import dev.pando.cli.support.CommandException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks when {@link LockSupervisor} ends the command that runs under a lock. The commands are real processes, but the
 * test controls the lock and the clock. The clock's last reading shows how long the supervisor waited before SIGKILL.
 */
@DisabledOnOs(OS.WINDOWS)
@Tag("extended")
final class LockSupervisorTest {
    /** Writes the shell's process id to the pipe that the test reads, and stays alive. */
    private static final String REPORT_AND_WAIT = "echo $$ > \"$0\"; exec sleep 600";

    private static final String IGNORE_SIGTERM = "trap '' TERM; ";
    private static final Duration LONG_LEASE = Duration.ofMinutes(1);

    private final AtomicBoolean isHeld = new AtomicBoolean(true);
    private volatile Optional<Throwable> renewalFailure = Optional.empty();
    private final HeldLock lock =
            new HeldLock(/* token= */ 1, isHeld::get, new CompletableFuture<>(), () -> renewalFailure);

    @TempDir
    private Path directory;

    private Thread supervising;
    private FutureTask<Integer> exitCode;
    private ProcessHandle child;

    /** A clock that begins at zero, and advances by one step between two readings. */
    private static final class SteppingClock implements LongSupplier {
        private final AtomicLong readings = new AtomicLong();
        private final long stepMs;

        SteppingClock(long stepMs) {
            this.stepMs = stepMs;
        }

        @Override
        public long getAsLong() {
            return MILLISECONDS.toNanos(stepMs * readings.getAndIncrement());
        }

        long lastReadingMs() {
            return stepMs * (readings.get() - 1);
        }
    }

    @AfterEach
    void kill() {
        child.descendants().forEach(ProcessHandle::destroyForcibly);
        child.destroyForcibly();
    }

    @Test
    void lostLockIsReleasedOnlyAfterTheCommandHasEnded() throws Exception {
        // The clock stands still, so the time for SIGKILL never comes.
        supervise(REPORT_AND_WAIT, LONG_LEASE, new SteppingClock(/* stepMs= */ 0));

        loseTheLock();

        assertThat(child.isAlive()).isFalse();
        assertThatThrownBy(exitCode::get).hasCauseInstanceOf(CommandException.class);
    }

    @Test
    void lossAfterADeniedRenewalNamesTheDenial() throws Exception {
        supervise(REPORT_AND_WAIT, LONG_LEASE, new SteppingClock(/* stepMs= */ 0));
        renewalFailure = Optional.of(new AccessDeniedException("Access denied."));

        loseTheLock();

        assertThatThrownBy(exitCode::get).hasMessageEndingWith("so the command was ended. Access denied.");
    }

    @ParameterizedTest
    @CsvSource({"2000, 200", "60000, 500"})
    void commandThatIgnoresSigtermIsKilledAfterATenthOfTheLeaseOrHalfASecondAndBeforeTheRelease(
            long leaseMs, long graceMs) throws Exception {
        SteppingClock clock = new SteppingClock(/* stepMs= */ 50);
        supervise(IGNORE_SIGTERM + REPORT_AND_WAIT, Duration.ofMillis(leaseMs), clock);

        loseTheLock();

        assertThat(clock.lastReadingMs()).isEqualTo(graceMs);
        child.onExit().get();
    }

    @Test
    void descendantsOfAStoppedCommandGetFiveSecondsWhileTheLockIsHeld() throws Exception {
        SteppingClock clock = new SteppingClock(/* stepMs= */ 500);
        supervise("(" + IGNORE_SIGTERM + REPORT_AND_WAIT + ") & wait", LONG_LEASE, clock);

        supervising.interrupt(); // counts as SIGTERM

        assertThat(exitCode.get()).isEqualTo(DIED_OF_SIGTERM);
        assertThat(clock.lastReadingMs()).isEqualTo(5_000);
    }

    /** Starts to supervise a shell script, and returns when the script has reported its process id. */
    private void supervise(String script, Duration lease, LongSupplier clock) throws IOException, InterruptedException {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        exitCode = new FutureTask<>(() -> {
            try (LockSupervisor supervisor = new LockSupervisor("l", lease, clock)) {
                return supervisor.supervise(lock, List.of("sh", "-c", script, pipe.toString()));
            }
        });
        supervising = new Thread(exitCode, "supervising");
        supervising.setDaemon(true);
        supervising.start();
        child = ProcessHandle.of(Long.parseLong(Files.readAllLines(pipe).get(0)))
                .orElseThrow();
    }

    /** Returns when the actions on the loss have returned, which is when a handle releases the rest of the lease. */
    private void loseTheLock() {
        isHeld.set(false);
        lock.lost().complete(null);
    }
}
