package dev.pando.lab.process;

import dev.pando.Fleet;
import dev.pando.Groups;
import dev.pando.PandoClient;
import dev.pando.RebalanceOptions;
import dev.pando.RebalanceReport;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A rebalance or drain of a {@link HostCluster}. It runs on a thread of its own, so that the caller can inject faults
 * meanwhile, and can give up on one that hangs.
 */
public final class Relocation {
    /** Exceeds the hosts' join timeout, so that a host's own error is reported if there is one. */
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(90);

    private final String what;
    private final FutureTask<RebalanceReport> task;

    /** The latest progress; null until the fleet has recorded the operation. */
    private volatile Fleet.@Nullable Operation progress;

    /** @param client closed when the operation ends */
    Relocation(String what, PandoClient client, BiFunction<Groups, RebalanceOptions, RebalanceReport> operation) {
        this.what = what;
        task = new FutureTask<>(() -> {
            try (client) {
                return operation.apply(
                        client.groups().withProgress(latest -> progress = latest), RebalanceOptions.defaults());
            }
        });
        Thread.ofPlatform().daemon().name("relocation").start(task);
    }

    /** Whether the operation has steps left, according to its latest progress. */
    public boolean isInFlight() {
        Fleet.Operation latest = progress;
        return !task.isDone() && latest != null && latest.remaining() > 0;
    }

    /** Waits until the operation is planned and has completed this many steps, or has ended. */
    public void awaitSteps(int count) throws InterruptedException {
        Await.until(
                () -> "the " + what + " has completed " + count + " steps",
                STEP_TIMEOUT,
                () -> task.isDone() || steps() >= count);
    }

    /**
     * Waits for the operation to succeed.
     *
     * @throws CommandException if it fails or stops making progress
     */
    public RebalanceReport await() throws InterruptedException {
        try {
            return result();
        } catch (ExecutionException e) {
            throw failed(e);
        }
    }

    /** Returns the number of completed steps, or -1 until the operation is planned. */
    private int steps() {
        Fleet.Operation latest = progress;
        return latest == null || latest.completed() + latest.remaining() == 0 ? -1 : latest.completed();
    }

    private RebalanceReport result() throws InterruptedException, ExecutionException {
        while (true) {
            int before = steps();
            try {
                return task.get(STEP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (steps() == before) {
                    task.cancel(true);
                    throw new CommandException(String.format(
                            Locale.ROOT, "the %s completed no step for %d s", what, STEP_TIMEOUT.toSeconds()));
                }
            }
        }
    }

    private CommandException failed(ExecutionException e) {
        Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
        return new CommandException(
                ExitCode.FAILED,
                "the " + what + " failed: " + ErrorReport.of(cause).message(),
                cause);
    }
}
