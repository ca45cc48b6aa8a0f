package dev.pando.runtime.statemachine.evaluation;

import dev.pando.Status.Failure;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.metrics.OngoingFailures;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.slf4j.event.Level;

/** Logs the errors of handlers, and publishes those that have no caller. Runs on the state machine loop. */
final class HandlerErrors {
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_LOGGED_PER_INTERVAL = 20;

    private final EventLoop clock;
    private final MemberLogger log;
    private final OngoingFailures published;

    /** The summaries and exception classes that were logged in this interval. */
    private final Set<String> logged = new HashSet<>();

    private long intervalStartNanos;
    private long unloggedCount;

    /** The status holds one failure of each kind, but each state machine may have one. */
    private final List<Ongoing> ongoing = new ArrayList<>();

    private record Ongoing(int machine, Failure.Kind kind, String summary, Throwable cause) {}

    HandlerErrors(EventLoop clock, MemberLogger log, OngoingFailures published) {
        this.clock = clock;
        this.log = log;
        this.published = published;
    }

    void log(String summary, Throwable cause) {
        long nowNanos = clock.nanoTime();
        if (logged.isEmpty() || nowNanos - intervalStartNanos >= LOG_INTERVAL_NANOS) {
            logged.clear();
            intervalStartNanos = nowNanos;
        }
        String kind = summary + cause.getClass().getName();
        if (logged.contains(kind) || logged.size() >= MAX_LOGGED_PER_INTERVAL) {
            unloggedCount++;
            return;
        }
        logged.add(kind);
        String omitted = unloggedCount == 0 ? "" : " Earlier errors that were not logged: " + unloggedCount + ".";
        unloggedCount = 0;
        log.log(Level.WARN, Failures.contained(cause), "{}", summary + omitted);
    }

    void report(int machine, Failure.Kind kind, String summary, Throwable cause) {
        remove(machine, kind);
        ongoing.add(new Ongoing(machine, kind, summary, cause));
        publish(kind);
        log(summary, cause);
    }

    void clear(int machine, Failure.Kind kind) {
        boolean wasFailing = remove(machine, kind);
        if (wasFailing) {
            publish(kind);
        }
    }

    /** Publishes the summaries of all state machines, and the latest cause. */
    private void publish(Failure.Kind kind) {
        List<Ongoing> failures =
                ongoing.stream().filter(failure -> failure.kind == kind).toList();
        if (failures.isEmpty()) {
            published.clear(kind);
            return;
        }
        String summaries = failures.stream().map(Ongoing::summary).collect(Collectors.joining(" "));
        published.report(kind, summaries, failures.getLast().cause);
    }

    private boolean remove(int machine, Failure.Kind kind) {
        return ongoing.removeIf(failure -> failure.machine == machine && failure.kind == kind);
    }

    /** Ends all failures of some state machines. */
    void clearIf(IntPredicate isOver) {
        if (ongoing.isEmpty()) {
            return;
        }
        for (Ongoing failure : List.copyOf(ongoing)) {
            if (isOver.test(failure.machine)) {
                clear(failure.machine, failure.kind);
            }
        }
    }
}
