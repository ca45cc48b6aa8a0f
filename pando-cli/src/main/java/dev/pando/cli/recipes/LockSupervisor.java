package dev.pando.cli.recipes;

import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.ThisProcess;
import dev.pando.recipes.LockHandle;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jline.utils.Signals;
import org.jspecify.annotations.Nullable;

/**
 * Ties a child process to a lock, and handles this process's signals until it is closed. Other threads only queue
 * events; the command's thread acts on them.
 */
final class LockSupervisor implements AutoCloseable {
    /** Shells report death by a signal as this number plus the signal's. */
    private static final int SIGNALLED = 128;

    private static final int SIGINT = 2;
    private static final int SIGKILL = 9;
    private static final int HIGHEST_SIGNAL = 64;

    private static final long SCAN_INTERVAL_MS = 500;
    private static final long EXIT_POLL_MS = 10;

    /** How long descendants may outlive a child that a signal has ended. The lock is held meanwhile. */
    private static final Duration STOP_GRACE = Duration.ofSeconds(5);

    /** Limits the grace after a loss, however long the lease is, because the next holder may already be running. */
    private static final Duration MAX_LOSS_GRACE = Duration.ofMillis(500);

    /** The signals, by their names, and two other events. */
    enum Event {
        HUP,
        INT,
        TERM,
        USR1,
        TSTP,
        /** The launcher has died. */
        KILL,
        /** The command has received SIGINT or SIGTERM directly, such as from the terminal. */
        STOPPING,
        /** The child or the lock has ended. */
        ENDED
    }

    /** The numbers of the signals that end the wait for the lock. */
    private static final Map<Event, Integer> STOP_SIGNALS =
            Map.of(Event.HUP, 1, Event.INT, SIGINT, Event.KILL, SIGKILL, Event.TERM, 15);

    private final String name;
    private final LongSupplier nanoTime;

    /** The time from SIGTERM to SIGKILL: at most half of the fifth of the lease that remains when renewals fail. */
    private final Duration lossGrace;

    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final Map<String, Object> formerHandlers = new HashMap<>();
    private final @Nullable LauncherChild prepared = LauncherChild.find();

    // Guarded by this.
    private @Nullable Thread waiter;
    private int stopSignal;
    private boolean wasInterrupted;

    LockSupervisor(String name, Duration lease, LongSupplier nanoTime) {
        this.name = name;
        this.nanoTime = nanoTime;
        Duration tenthOfLease = lease.dividedBy(10);
        this.lossGrace = tenthOfLease.compareTo(MAX_LOSS_GRACE) < 0 ? tenthOfLease : MAX_LOSS_GRACE;
    }

    /** Starts to handle signals, and runs a wait that they interrupt. */
    Optional<LockHandle> acquire(Supplier<Optional<LockHandle>> wait) {
        setWaiter(Thread.currentThread());
        try {
            List.of(Event.HUP, Event.INT, Event.TERM, Event.USR1).forEach(this::handle);
            // The JVM's own handler crashes on a SIGUSR2 from outside. A profiler sends it too, so it is not forwarded.
            formerHandlers.put("USR2", Signals.register("USR2", () -> {}));
            if (prepared != null) {
                var unused = prepared.exitCode().thenAccept(code -> stopWaiting(code - SIGNALLED));
                prepared.listen(this::onSignal);
            }
            return wait.get();
        } finally {
            setWaiter(null);
            Thread.interrupted();
        }
    }

    private void handle(Event signal) {
        formerHandlers.put(signal.name(), Signals.register(signal.name(), () -> onSignal(signal)));
    }

    private synchronized void setWaiter(@Nullable Thread thread) {
        waiter = thread;
    }

    private synchronized void onSignal(Event signal) {
        wasInterrupted |= signal == Event.INT;
        if (waiter == null) {
            events.add(signal);
        } else if (STOP_SIGNALS.containsKey(signal)) {
            stopWaiting(STOP_SIGNALS.get(signal));
        }
    }

    /** Interrupts the wait only once, so that the waiter can still leave the lock's queue. */
    private synchronized void stopWaiting(int signal) {
        if (waiter != null && stopSignal == 0) {
            stopSignal = signal;
            waiter.interrupt();
        }
    }

    /** Returns whether an exit code results from a SIGINT that this process received. */
    synchronized boolean isDueToInterrupt(int exitCode) {
        return wasInterrupted && exitCode == SIGNALLED + SIGINT;
    }

    /** Returns the exit code after a signal has interrupted the wait. */
    synchronized int signalExitCode() {
        return SIGNALLED + stopSignal;
    }

    /**
     * Runs the command, or waits for a signal if it is empty, and returns the exit code.
     *
     * @throws CommandException if the lock was lost
     */
    int supervise(HeldLock lock, List<String> command) throws IOException {
        if (signalExitCode() > SIGNALLED) { // the signal arrived together with the lock
            return signalExitCode();
        }
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        Thread supervising = Thread.currentThread();
        var unused = lock.lost().thenRun(() -> {
            events.add(Event.ENDED);
            if (!Thread.currentThread().equals(supervising)) {
                ended.join(); // the handle releases the rest of the lease when this action returns
            }
        });
        try {
            if (!command.isEmpty()) {
                preventSuspension();
            }
            int exitCode = command.isEmpty() || !lock.isHeld() ? awaitSignal(lock) : run(lock, command);
            if (!lock.isHeld()) {
                throw new CommandException(
                        ExitCode.LOCK_LOST,
                        "lost '" + name + "' (token " + lock.token() + ")"
                                + (command.isEmpty() ? "" : ", so the command was ended")
                                + ". Unless it was unlocked, check `pando status` or raise --ttl.");
            }
            return exitCode;
        } finally {
            ended.complete(true);
        }
    }

    /**
     * A suspended JVM neither renews the lock nor ends the command. This must precede the last check of the lock, or a
     * resumed JVM would start the command although the lease has expired.
     */
    private void preventSuspension() throws IOException {
        handle(Event.TSTP);
        if (prepared != null) {
            prepared.reportHeld();
        }
    }

    private int awaitSignal(HeldLock lock) {
        Event event = null;
        while (lock.isHeld() && (event == null || !STOP_SIGNALS.containsKey(event))) {
            event = next(SCAN_INTERVAL_MS);
        }
        return ExitCode.OK.code();
    }

    private int run(HeldLock lock, List<String> command) throws IOException {
        try (ProcessTree tree = new ProcessTree(command, lock.token(), prepared)) {
            ThisProcess.closeStandardOutput();
            Child child = tree.child();
            var unused = child.exitCode().thenRun(() -> events.add(Event.ENDED));
            boolean isStopping = false;
            while ((child.isAlive() || !events.isEmpty()) && lock.isHeld()) {
                Event event = next(SCAN_INTERVAL_MS);
                tree.scan();
                if (event == Event.KILL) {
                    return SIGNALLED + SIGKILL;
                } else if (event == Event.STOPPING) {
                    isStopping = true;
                } else if (event == Event.INT || event == Event.TERM) {
                    isStopping = true;
                    tree.forwardToAll(event.name());
                } else if (event == Event.HUP || event == Event.USR1) { // often a request to reload
                    tree.forwardToChild(event.name());
                } else if (event == Event.TSTP) {
                    tree.resume();
                }
            }
            if (!lock.isHeld() || isStopping || isDeathBySignal(child.exitCode().join())) {
                terminate(tree, lock);
            } else {
                tree.detach(); // the command may have started a service
            }
            return child.exitCode().getNow(ExitCode.LOCK_LOST.code());
        }
    }

    private static boolean isDeathBySignal(int exitCode) {
        return exitCode > SIGNALLED && exitCode <= SIGNALLED + HIGHEST_SIGNAL;
    }

    /** Gives the processes time to exit. Closing the tree kills those that remain. */
    private void terminate(ProcessTree tree, HeldLock lock) {
        long startNanos = nanoTime.getAsLong();
        tree.scan();
        tree.terminate();
        while (tree.scan() && nanoTime.getAsLong() - startNanos < (lock.isHeld() ? STOP_GRACE : lossGrace).toNanos()) {
            var unused = next(EXIT_POLL_MS);
        }
    }

    private @Nullable Event next(long timeoutMs) {
        try {
            return events.poll(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            return Event.TERM;
        }
    }

    @Override
    public void close() {
        formerHandlers.forEach(Signals::unregister);
    }
}
