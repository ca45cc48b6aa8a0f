package dev.pando.runtime.statemachine.overdue;

import dev.pando.NotDoneException;
import dev.pando.Status.Failure;
import dev.pando.internal.loop.ThreadProbe;
import dev.pando.internal.service.AbandonableRun;
import dev.pando.internal.service.AbandonableRun.Handler;
import dev.pando.runtime.env.AbandonedThreads;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.metrics.OngoingFailures;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Abandons the {@linkplain AbandonableRun runs} of one member that ignore their interrupt, and watches their threads
 * until those end. To bound such threads, it rejects a handler while one of its overdue runs uses a CPU, or while too
 * many of its runs remain. Thread-safe. Its timers run on the loop for cancellations, which outlives the node's loop.
 */
public final class AbandonedRuns {
    static final int MAX_PER_HANDLER = 8;

    /** How long a run may take to obey its interrupt. */
    private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How many frames the status shows of each end of a stack. */
    private static final int REPORTED_FRAMES = 12;

    private final MemberLoops loops;
    private final AbandonedThreads threads;
    private final OngoingFailures failures;
    private final MemberLogger log;

    /** Changed only on the loop for cancellations. */
    private final List<Abandoned> runs = new CopyOnWriteArrayList<>();

    private boolean isSampling;
    private volatile boolean prefersAnotherLeader;

    private static final class Abandoned {
        final TimedRun timed;
        final Handler handler;
        final ThreadProbe thread;
        volatile boolean usesCpu;
        long sampledNanos;
        boolean isLogged;

        Abandoned(TimedRun timed, ThreadProbe thread) {
            this.timed = timed;
            this.handler = timed.run().handler();
            this.thread = thread;
            this.sampledNanos = timed.loop().nanoTime();
        }

        void sample() {
            long nowNanos = timed.loop().nanoTime();
            usesCpu = thread.sampleCpu(nowNanos - sampledNanos);
            sampledNanos = nowNanos;
        }

        String subject() {
            return "the " + handler.name() + " of service '" + timed.machine() + "'";
        }
    }

    public AbandonedRuns(MemberLoops loops, AbandonedThreads threads, OngoingFailures failures, MemberLogger log) {
        this.loops = loops;
        this.threads = threads;
        this.failures = failures;
        this.log = log;
    }

    /** Creates a run for one of a service's handlers. */
    public AbandonableRun newRun(String machine) {
        return new AbandonableRun(handler -> admit(machine, handler));
    }

    private void admit(String machine, Handler handler) {
        String obstacle = runs.isEmpty() ? null : obstacleFor(machine, handler);
        if (obstacle != null) {
            throw new NotDoneException("The " + handler.name() + " of service '" + machine + "' was not run, because "
                    + obstacle + " on this member. The member's status shows the stack. Correct the handler, and"
                    + " restart the member if the run does not end.");
        }
    }

    /** Returns null if a handler may run. */
    private @Nullable String obstacleFor(String machine, Handler handler) {
        List<Abandoned> earlier = runs.stream()
                .filter(run -> run.timed.machine().equals(machine))
                .filter(run -> run.handler.name().equals(handler.name()) && run.thread.isAlive())
                .toList();
        if (earlier.size() >= MAX_PER_HANDLER) {
            return earlier.size() + " earlier runs were abandoned and have not ended";
        }
        if (handler.item() != null) {
            boolean isRunning = earlier.stream().anyMatch(run -> run.handler.equals(handler));
            return isRunning ? "its previous run exceeded its timeout and has not ended" : null;
        }
        boolean usesCpu = earlier.stream().anyMatch(run -> run.usesCpu && run.timed.isOverdue());
        return usesCpu ? "an earlier run exceeded its timeout and still uses a CPU" : null;
    }

    /** Returns whether this member would reject a command or all deadlines that another leader could run. */
    public boolean prefersAnotherLeader() {
        return prefersAnotherLeader;
    }

    /** Ends a run's access to the store and interrupts it. Abandons the run if it does not return then. */
    public void stop(TimedRun timed) {
        boolean isFirst = timed.run().revoke();
        if (isFirst) {
            timed.calls().interrupt(timed.callNumber());
            loops.cancellations().execute(() -> watch(timed));
        }
    }

    private void watch(TimedRun timed) {
        if (timed.run().isOver()) {
            return;
        }
        ThreadProbe thread = timed.loop().probeThread();
        if (thread != null) {
            abandonLater(new Abandoned(timed, thread));
        }
    }

    private void abandonLater(Abandoned candidate) {
        loops.cancellations().schedule(GRACE_NANOS, () -> abandon(candidate));
    }

    /** Retries while the run is in a call of its store, or while the process has too many abandoned threads. */
    private void abandon(Abandoned candidate) {
        TimedRun timed = candidate.timed;
        if (timed.run().isOver()) {
            return;
        }
        candidate.sample();
        if (threads.isFull()) {
            abandonLater(candidate);
            return;
        }
        boolean isReplaced = timed.loop().replaceThread(() -> claim(candidate), () -> continueWithout(timed));
        if (!isReplaced) {
            abandonLater(candidate);
            return;
        }
        threads.add(candidate.thread);
        if (!isSampling) {
            sampleLater();
        }
    }

    /** Lists and reports the run before its loop continues, so that its caller and the next run already find it. */
    private boolean claim(Abandoned candidate) {
        boolean isAbandoned = candidate.timed.run().tryAbandon();
        if (isAbandoned) {
            runs.add(candidate);
        }
        return isAbandoned;
    }

    private void continueWithout(TimedRun timed) {
        timed.calls().exit();
        timed.run().cleanUp();
        timed.run().end();
        report();
        timed.onAbandoned().run();
    }

    private void sampleLater() {
        isSampling = true;
        loops.cancellations().schedule(SAMPLE_NANOS, this::sample);
    }

    /** Only this sets {@link #prefersAnotherLeader}: an earlier transfer would discard the failed call's effect. */
    private void sample() {
        isSampling = false;
        runs.removeIf(run -> !run.thread.isAlive());
        runs.forEach(Abandoned::sample);
        prefersAnotherLeader = runs.stream().anyMatch(this::obstructsLeader);
        report();
        if (!runs.isEmpty()) {
            sampleLater();
        }
    }

    private boolean obstructsLeader(Abandoned run) {
        boolean isCommand = run.timed.kind() == TimedRun.Kind.EVALUATION && run.handler.item() == null;
        return isCommand && obstacleFor(run.timed.machine(), run.handler) != null;
    }

    /** A query is abandoned when its caller leaves, but is no failure before the handlers' timeout. */
    private synchronized void report() {
        List<Abandoned> overdue =
                runs.stream().filter(run -> run.timed.isOverdue()).toList();
        if (overdue.isEmpty()) {
            failures.clear(Failure.Kind.HANDLER);
            return;
        }
        overdue.stream().filter(run -> !run.isLogged).forEach(this::log);
        Abandoned worst =
                overdue.stream().max(Comparator.comparing(run -> run.usesCpu)).orElseThrow();
        String subjects = overdue.stream().map(Abandoned::subject).distinct().collect(Collectors.joining(", "));
        String summary = "Abandoned runs of handlers have not ended: " + overdue.size() + ", of " + subjects
                + ". Correct the handlers, and restart this member if the runs do not end.";
        failures.report(Failure.Kind.HANDLER, summary, describe(worst));
    }

    private static String describe(Abandoned run) {
        List<String> frames = new ArrayList<>();
        applicationFrames(run).forEach(frame -> frames.add(frame.toString()));
        if (frames.size() > 2 * REPORTED_FRAMES) {
            frames.subList(REPORTED_FRAMES, frames.size() - REPORTED_FRAMES).clear();
            frames.add(REPORTED_FRAMES, "...");
        }
        // A status message has one line.
        String stack = frames.isEmpty() ? "" : " in " + String.join(" < ", frames);
        return "A run of " + run.subject() + (run.usesCpu ? " uses a CPU" : " is blocked") + stack;
    }

    /** Returns the stack without Pando's frames below the handler, and without those that the JVM generates. */
    private static List<StackTraceElement> applicationFrames(Abandoned run) {
        return run.thread.stack().stream()
                .takeWhile(frame -> !frame.getClassName().equals(AbandonableRun.class.getName()))
                .filter(frame -> !frame.getClassName().contains("$$Lambda"))
                .toList();
    }

    private void log(Abandoned run) {
        run.isLogged = true;
        Exception location = new IllegalStateException("The handler's thread is here.");
        location.setStackTrace(applicationFrames(run).toArray(StackTraceElement[]::new));
        log.log(Level.WARN, location, "Abandoned a run of {}, which ignores its timeout.", run.subject());
    }
}
