package dev.pando.cli.groups;

import dev.pando.Fleet.Operation;
import dev.pando.cli.support.ShutdownHook;
import dev.pando.cli.support.TerminalText;
import java.io.PrintStream;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reports the operation that a command waits for, and how to return to it if a signal ends the process. Runs on the
 * command's thread, except for the shutdown hook.
 */
final class OperationProgress implements AutoCloseable {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final PrintStream err;
    private final String flags;
    private final ShutdownHook hook;
    private volatile @Nullable Operation latest;
    private long printedNanos;

    /** @param flags how a suggested command reaches the hosts */
    OperationProgress(PrintStream err, String flags) {
        this.err = err;
        this.flags = flags;
        this.hook = ShutdownHook.add("pando-operation", this::reportSignal);
    }

    /** Prints a new operation or obstacle at once, and other progress once per second. The command reports the end. */
    void report(Operation operation) {
        Operation previous = latest;
        latest = operation;
        boolean isDue = previous == null
                || previous.id() != operation.id()
                || (operation.state() == Operation.State.RUNNING
                        && (!previous.message().equals(operation.message())
                                || System.nanoTime() - printedNanos >= INTERVAL_NANOS));
        if (isDue) {
            printedNanos = System.nanoTime();
            err.println(TerminalText.escape(Operations.describe(operation)));
        }
    }

    private void reportSignal() {
        Operation operation = latest;
        if (operation != null && operation.state() == Operation.State.RUNNING) {
            err.println("Operation " + operation.id() + " continues. " + advice());
        }
    }

    /** Returns how to follow or cancel the operation. */
    String advice() {
        Operation operation = latest;
        if (operation == null) {
            return "To follow or cancel it, find its number with `pando groups operations " + flags + "`.";
        }
        String arguments = operation.id() + " " + flags;
        return "Follow it with `pando groups follow " + arguments
                + (operation.kind().equals("delete")
                        ? "`."
                        : "`, or end it with `pando groups cancel " + arguments + "`.");
    }

    @Override
    public void close() {
        hook.remove();
    }
}
