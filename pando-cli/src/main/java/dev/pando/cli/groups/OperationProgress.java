package dev.pando.cli.groups;

import dev.pando.Fleet.Operation;
import dev.pando.cli.support.ShutdownHook;
import dev.pando.cli.support.TerminalText;
import java.io.PrintStream;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A command such as {@code pando groups drain} starts an operation on the hosts and waits for it. This class prints the
 * operation's progress. The operation continues if a signal ends the command, so a shutdown hook then prints how to
 * follow or cancel it.
 *
 * <p>Runs on the command's thread, except for the shutdown hook.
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

    /** Prints a new operation or message at once, and other progress once per second. The command reports the end. */
    void report(Operation operation) {
        Operation previous = latest;
        latest = operation;
        if (shouldPrint(previous, operation)) {
            printedNanos = System.nanoTime();
            err.println(TerminalText.escape(Operations.describe(operation)));
        }
    }

    private boolean shouldPrint(@Nullable Operation previous, Operation current) {
        if (previous == null || previous.id() != current.id()) {
            return true;
        }
        if (current.state() != Operation.State.RUNNING) {
            return false;
        }
        boolean hasNewMessage = !previous.message().equals(current.message());
        return hasNewMessage || System.nanoTime() - printedNanos >= INTERVAL_NANOS;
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
        String follow = "Follow it with `pando groups follow " + arguments + "`";
        if (operation.kind().equals("delete")) { // a deletion cannot be cancelled
            return follow + ".";
        }
        return follow + ", or end it with `pando groups cancel " + arguments + "`.";
    }

    @Override
    public void close() {
        hook.remove();
    }
}
