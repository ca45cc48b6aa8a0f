package dev.pando.service.handlers;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pando.internal.service.AbandonableRun;
import dev.pando.service.declarations.RequestType;
import dev.pando.service.declarations.ServiceOutcome;
import dev.pando.service.tools.Overview;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Counts the calls of one command or query on one instance of a service. Thread-safe. */
public final class RequestStats {
    private static final int MAX_FAILURE_CHARS = 1_000;

    private final RequestType type;
    private final AbandonableRun.Handler handler;

    /** How an encoded outcome starts, unless it is a declared error. */
    private final byte[] resultStart;

    private final LongAdder calls = new LongAdder();
    private final LongAdder declaredErrors = new LongAdder();
    private final LongAdder rejections = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private final LongAdder handlerRuns = new LongAdder();
    private final LongAdder handlerNanos = new LongAdder();
    private volatile String lastFailure = "";

    RequestStats(RequestType type) {
        this.type = type;
        this.handler = AbandonableRun.Handler.named(type.toString());
        this.resultStart = ("{\"type\":\"" + type.name() + "\"").getBytes(US_ASCII);
    }

    public AbandonableRun.Handler handler() {
        return handler;
    }

    /** Runs the handler, and adds its time. */
    public <T extends @Nullable Object> T time(Callable<T> code) throws Exception {
        long startNanos = System.nanoTime();
        try {
            return code.call();
        } finally {
            handlerRuns.increment();
            handlerNanos.add(System.nanoTime() - startNanos);
        }
    }

    /** Counts a call that has returned a result or a declared error. */
    public void ended(ServiceOutcome outcome) {
        calls.increment();
        if (outcome instanceof ServiceOutcome.Failure) {
            declaredErrors.increment();
        }
    }

    /** Like {@link #ended(Outcome)}, for an outcome that {@code OutcomeJson} has encoded. */
    public void ended(byte[] outcome) {
        calls.increment();
        int length = Math.min(outcome.length, resultStart.length);
        if (!Arrays.equals(outcome, 0, length, resultStart, 0, resultStart.length)) {
            declaredErrors.increment();
        }
    }

    public void rejected() {
        calls.increment();
        rejections.increment();
    }

    public void failed(String message) {
        calls.increment();
        failures.increment();
        lastFailure = message.substring(0, Math.min(message.length(), MAX_FAILURE_CHARS));
    }

    Overview.Request read() {
        return new Overview.Request(
                type.name(),
                type.kind().label(),
                type.body().example(),
                calls.sum(),
                declaredErrors.sum(),
                rejections.sum(),
                failures.sum(),
                handlerRuns.sum(),
                TimeUnit.NANOSECONDS.toMicros(handlerNanos.sum()),
                lastFailure);
    }
}
