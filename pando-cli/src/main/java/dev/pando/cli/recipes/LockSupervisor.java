package dev.pando.cli.recipes;

import dev.pando.AccessDeniedException;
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
 * {@code pando lock} runs the user's command as a child process, which must not keep running without the lock. This
 * class starts the child, forwards signals to it, and ends it and its descendants if the lock is lost.
 *
 * <p>{@link HoldCommand} calls it in two phases, on one thread. During {@link #acquire}, a stop signal interrupts that
 * thread. During {@link #supervise}, signal handlers and other threads only queue an {@link Event}, on which that
 * thread acts. Closing restores the former signal handlers.
 */
final class LockSupervisor implements AutoCloseable {
    /** Shells report death by a signal as this number plus the signal's. */
    private static final int SIGNALLED = 128;

    private static final int NO_SIGNAL = 0;
    private static final int SIGHUP = 1;
    private static final int SIGINT = 2;
    private static final int SIGKILL = 9;
    private static final int SIGTERM = 15;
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
            Map.of(Event.HUP, SIGHUP, Event.INT, SIGINT, Event.KILL, SIGKILL, Event.TERM, SIGTERM);

    private final String name;
    private final LongSupplier nanoTime;

    /**
     * The time from SIGTERM to SIGKILL after the lock is lost. When renewals fail, the handle reports the loss while a
     * fifth of the lease remains. The grace takes at most half of that, so the child is dead before the lease expires.
     */
    private final Duration lossGrace;

    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final Map<String, Object> formerHandlers = new HashMap<>();

    /** The process that the launcher has prepared for the command, or null if this JVM must start one. */
    private final @Nullable LauncherChild prepared = LauncherChild.find();

    /** The thread that is in {@link #acquire}, or null. Guarded by this. */
    private @Nullable Thread waiter;

    /** The number of the signal that ended the wait for the lock. Guarded by this. */
    private int stopSignal = NO_SIGNAL;

    /** Guarded by this. */
    private boolean hasReceivedSigint;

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
            List.of(Event.HUP, Event.INT, Event.TERM, Event.USR1).forEach(this::installHandler);
            // The JVM's own handler crashes on a SIGUSR2 from outside. A profiler sends it too, so it is not forwarded.
            formerHandlers.put("USR2", Signals.register("USR2", () -> {}));
            if (prepared != null) {
                // The prepared process has no command yet, so it ends during the wait only if a signal kills it.
                var unused = prepared.exitCode().thenAccept(code -> stopWaiting(code - SIGNALLED));
                prepared.listen(this::onSignal);
            }
            return wait.get();
        } finally {
            setWaiter(null);
            Thread.interrupted(); // clears the interrupt from stopWaiting
        }
    }

    private void installHandler(Event signal) {
        formerHandlers.put(signal.name(), Signals.register(signal.name(), () -> onSignal(signal)));
    }

    private synchronized void setWaiter(@Nullable Thread thread) {
        waiter = thread;
    }

    private synchronized void onSignal(Event signal) {
        if (signal == Event.INT) {
            hasReceivedSigint = true;
        }
        if (waiter == null) {
            events.add(signal);
        } else if (STOP_SIGNALS.containsKey(signal)) {
            stopWaiting(STOP_SIGNALS.get(signal));
        }
    }

    /** Interrupts the wait only once, so that the waiter can still leave the lock's queue. */
    private synchronized void stopWaiting(int signal) {
        if (waiter != null && stopSignal == NO_SIGNAL) {
            stopSignal = signal;
            waiter.interrupt();
        }
    }

    /** Returns whether an exit code results from a SIGINT that this process received. */
    synchronized boolean isDueToInterrupt(int exitCode) {
        return hasReceivedSigint && exitCode == SIGNALLED + SIGINT;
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
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Thread supervising = Thread.currentThread();
        var unused = lock.lost().thenRun(() -> onLockLost(supervising, ended));
        try {
            if (!command.isEmpty()) {
                preventSuspension();
            }
            int exitCode;
            if (!command.isEmpty() && lock.isHeld()) {
                exitCode = run(lock, command);
            } else {
                awaitStopSignalOrLoss(lock);
                exitCode = ExitCode.OK.code();
            }
            if (!lock.isHeld()) {
                throw lockLost(lock, command);
            }
            return exitCode;
        } finally {
            ended.complete(null);
        }
    }

    /**
     * Wakes the supervising thread, and waits until it has ended the command, because the handle releases the rest of
     * the lease when this method returns. If the lock was lost before supervision began, this runs on the supervising
     * thread, which must not wait for itself.
     */
    private void onLockLost(Thread supervising, CompletableFuture<Void> ended) {
        events.add(Event.ENDED);
        if (!Thread.currentThread().equals(supervising)) {
            ended.join();
        }
    }

    private CommandException lockLost(HeldLock lock, List<String> command) {
        String consequence = command.isEmpty() ? "" : ", so the command was ended";
        Optional<Throwable> failure = lock.renewalFailure().get();
        String explanation = failure.filter(AccessDeniedException.class::isInstance)
                .map(Throwable::getMessage)
                .orElse("Unless it was unlocked, check `pando status` or raise --ttl.");
        return new CommandException(
                ExitCode.LOCK_LOST,
                "lost '" + name + "' (token " + lock.token() + ")" + consequence + ". " + explanation);
    }

    /**
     * A suspended JVM neither renews the lock nor ends the command. This must precede the last check of the lock, or a
     * resumed JVM would start the command although the lease has expired.
     */
    private void preventSuspension() throws IOException {
        installHandler(Event.TSTP);
        if (prepared != null) {
            prepared.reportHeld();
        }
    }

    private void awaitStopSignalOrLoss(HeldLock lock) {
        boolean isStopped = false;
        while (lock.isHeld() && !isStopped) {
            Event event = next(SCAN_INTERVAL_MS);
            isStopped = event != null && STOP_SIGNALS.containsKey(event);
        }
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
                    return SIGNALLED + SIGKILL; // closing the tree kills its processes
                }
                if (event == Event.STOPPING || event == Event.INT || event == Event.TERM) {
                    isStopping = true;
                }
                if (event != null) {
                    relay(event, tree);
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

    private static void relay(Event event, ProcessTree tree) {
        switch (event) {
            case INT, TERM -> tree.forwardToAll(event.name());
            case HUP, USR1 -> tree.forwardToChild(event.name()); // often a request to reload
            case TSTP -> tree.resume(); // Ctrl+Z has suspended the command, but not this JVM
            case KILL, STOPPING, ENDED -> {}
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
        tree.scan();
        while (!tree.isEmpty() && nanoTime.getAsLong() - startNanos < graceNanos(lock)) {
            var unused = next(EXIT_POLL_MS);
            tree.scan();
        }
    }

    private long graceNanos(HeldLock lock) {
        return (lock.isHeld() ? STOP_GRACE : lossGrace).toNanos();
    }

    /** Waits for the next event, and returns null on timeout. An interrupt of the thread counts as SIGTERM. */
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
