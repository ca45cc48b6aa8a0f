package dev.pando.http.endpoints;

import dev.pando.Appended;
import dev.pando.Log;
import dev.pando.OutcomeUnknownException;
import dev.pando.OverloadedException;
import dev.pando.http.access.Admission;
import dev.pando.http.context.ServerContext;
import dev.pando.http.json.IndexRuns;
import dev.pando.http.json.PayloadJson;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.BodyBudget;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.MinimumRate;
import dev.pando.internal.Failures;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Appends each line of a streaming request body as an entry. Applies back-pressure: reading pauses while too many
 * appends are in flight, so the client is limited to the cluster's speed and the body can have any length.
 *
 * <p>One thread at a time reads the body. Append results arrive on the member's threads.
 */
public final class LineAppends {
    private static final int MAX_PENDING = 4_096;
    private static final long MAX_PENDING_BYTES = 2 << 20;
    private static final long OVERLOAD_RETRY_MS = 5;

    /** How long a timeout waits for the member to accept or reject the line that is being submitted. */
    private static final long OFFER_GRACE_NANOS = 1_000_000_000;

    /** Chunks (up to 2 KiB each) to read before yielding the thread to other requests. */
    private static final int CHUNKS_IN_A_ROW = 128;

    private final Request request;
    private final Admission admission;
    private final Log log;
    private final Scheduler scheduler;
    private final Executor executor;
    private final long timeoutNanos;
    private final CompletableFuture<IndexRuns> result = new CompletableFuture<>();

    // Accessed only by the thread that reads the body.
    private final LineSplitter lines;
    private final BodyBudget.Share reservation;

    /** Enforces the minimum transfer rate for the current line. */
    private final MinimumRate minimumRate;

    /** The latest line's payload, until the member accepts it. */
    private byte @Nullable [] payload;

    // Guarded by this.
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private final IndexRuns runs = new IndexRuns();
    private long pendingBytes;
    private boolean isPaused;

    /** The member rejected the latest line as overloaded, and the line awaits a retry. */
    private boolean isMemberOverloaded;

    /** The latest line is being submitted, so the member may already have accepted it. */
    private boolean isOffered;

    private boolean isAllRead;

    /** An append failed, so later appends are not counted as committed. */
    private boolean isBroken;

    /** At least one entry is, or may be, in the log. */
    private boolean hasEffect;

    private @Nullable ProblemException failure;
    private boolean isEnded;

    /** When an append last completed, or was submitted with nothing else in flight. */
    private long progressNanos;

    private Scheduler.@Nullable Task progressTimer;

    private record Pending(CompletableFuture<Appended> where, int bytes, long line) {}

    /** @throws ProblemException if the budget for request bodies is exhausted */
    LineAppends(Exchange exchange, ServerContext service, int maxLineBytes) {
        this.request = exchange.request();
        this.admission = exchange.admission();
        this.log = service.member().log();
        this.scheduler = service.scheduler();
        this.executor = service.executor();
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(service.timeoutMs());
        this.lines = new LineSplitter(maxLineBytes);
        this.reservation = service.bodies().share(lines.capacity());
        this.minimumRate = new MinimumRate(service.nanoTime());
    }

    /**
     * Starts appending. The future completes when all lines are committed, and fails if a line fails or nothing is
     * committed for a whole timeout period.
     */
    CompletableFuture<IndexRuns> begin() {
        checkProgress();
        executor.execute(this::read); // reading may take long, and the calling thread serves other clients
        return result;
    }

    private void checkProgress() {
        List<Pending> abandoned;
        synchronized (this) {
            boolean isWaiting = !pending.isEmpty() || isMemberOverloaded;
            long leftNanos = isWaiting ? timeoutNanos - (System.nanoTime() - progressNanos) : timeoutNanos;
            if (isEnded) {
                return;
            }
            if (leftNanos <= 0 && isOffered && -leftNanos < OFFER_GRACE_NANOS) {
                // The member's response to this line decides which error is true.
                leftNanos = TimeUnit.MILLISECONDS.toNanos(OVERLOAD_RETRY_MS) / 2;
            }
            if (leftNanos > 0) {
                progressTimer = scheduler.schedule(this::checkProgress, leftNanos, TimeUnit.NANOSECONDS);
                return;
            }
            failure = timeoutError();
            abandoned = List.copyOf(pending);
            pending.clear();
        }
        abandoned.forEach(each -> each.where().cancel(false)); // appends not yet sent are never sent
        settled();
    }

    /** Builds the timeout error, which takes precedence over an error in a later line. */
    private ProblemException timeoutError() {
        String limit = "For " + timeoutNanos / 1_000_000_000 + " s ";
        if (pending.isEmpty() && !isOffered) {
            return new ProblemException(
                    Problem.OVERLOADED, limit + "the member was too overloaded to accept another entry.");
        }
        return ProblemException.of(new OutcomeUnknownException(limit
                + "no further entry of this request was committed. The entries already sent may have been committed,"
                + " or may still be."));
    }

    /** Resumes reading after back-pressure. The pause does not count against the client's transfer rate. */
    private void resumeReading() {
        minimumRate.restart();
        read();
    }

    private void read() {
        int chunks = 0;
        try {
            while (shouldRead()) {
                if (payload == null) {
                    payload = nextPayload();
                }
                if (payload != null) {
                    if (!append(payload)) {
                        scheduler.schedule(
                                () -> executor.execute(this::resumeReading), OVERLOAD_RETRY_MS, TimeUnit.MILLISECONDS);
                        return;
                    }
                    payload = null;
                } else if (lines.isAtEnd()) {
                    allRead(null);
                    return;
                } else if (chunks++ == CHUNKS_IN_A_ROW) {
                    executor.execute(this::read);
                    return;
                } else if (!receive()) {
                    return;
                }
            }
        } catch (RuntimeException e) {
            allRead(ProblemException.of(e).with("line", Math.max(1, lines.lineNumber())));
        }
    }

    private byte @Nullable [] nextPayload() {
        long before = lines.lineNumber();
        byte[] next = lines.next();
        if (lines.lineNumber() != before) {
            minimumRate.restart(); // also after a blank line, which a producer may send as a keep-alive
        }
        return next == null ? null : PayloadJson.parse(next);
    }

    /** Reads the next chunk of the body. Returns false if none is available yet, or if reading failed. */
    private boolean receive() {
        Content.Chunk next = request.read();
        if (next == null) {
            request.demand(this::read);
            return false;
        }
        if (Content.Chunk.isFailure(next)) {
            allRead(ProblemException.invalid(
                    "The request body was cut short: " + Failures.messageOf(next.getFailure())));
            return false;
        }
        try {
            admission.recheck();
            minimumRate.received(next.remaining());
            lines.add(next.getByteBuffer(), next.isLast());
            reservation.resize(lines.capacity());
        } finally {
            next.release();
        }
        return true;
    }

    /** Submits a payload, unless the request has failed. Returns false if the member is overloaded. */
    private boolean append(byte[] next) {
        synchronized (this) {
            if (failure != null) {
                return true; // the request has just timed out, and may have been told that this line had no effect
            }
            isOffered = true;
        }
        CompletableFuture<Appended> where = log.appendAsync(next);
        boolean isRejected = where.isCompletedExceptionally() && isOverloaded(where);
        synchronized (this) {
            isOffered = false;
            if (pending.isEmpty() && !(isMemberOverloaded && isRejected)) {
                progressNanos = System.nanoTime();
            }
            isMemberOverloaded = isRejected;
            if (isRejected) {
                return false;
            }
            pending.add(new Pending(where, next.length, lines.lineNumber()));
            pendingBytes += next.length;
        }
        CompletableFuture<?> unused = where.whenComplete((index, thrown) -> settled());
        return true;
    }

    private static boolean isOverloaded(CompletableFuture<?> future) {
        return future.handle((value, thrown) -> thrown instanceof OverloadedException)
                .join();
    }

    /** Returns whether to keep reading. After a pause, {@link #settled} resumes reading once there is capacity. */
    private synchronized boolean shouldRead() {
        if (failure != null) {
            return false;
        }
        isPaused = pending.size() >= MAX_PENDING || pendingBytes >= MAX_PENDING_BYTES;
        return !isPaused;
    }

    private void allRead(@Nullable ProblemException why) {
        synchronized (this) {
            isAllRead = true;
            failure = failure == null ? why : failure;
        }
        settled();
    }

    /** Collects the completed appends at the head of the queue, in order. */
    private void settled() {
        boolean canResume;
        synchronized (this) {
            for (Pending first = pending.peek(); first != null && first.where().isDone(); first = pending.peek()) {
                pending.remove();
                pendingBytes -= first.bytes();
                take(first);
                progressNanos = System.nanoTime();
            }
            canResume = isPaused && pending.size() <= MAX_PENDING / 2 && pendingBytes <= MAX_PENDING_BYTES / 2;
            isPaused &= !canResume;
            if (isEnded || !pending.isEmpty() || !(isAllRead || failure != null)) {
                if (canResume) {
                    executor.execute(this::resumeReading);
                }
                return;
            }
            isEnded = true;
        }
        end();
    }

    private void take(Pending append) {
        try {
            Appended appended = append.where().join();
            hasEffect = true;
            if (!isBroken) {
                runs.add(appended);
            }
        } catch (RuntimeException e) {
            ProblemException problem = ProblemException.of(e);
            hasEffect |= problem.mayHaveTakenEffect();
            if (!isBroken) {
                failure = problem.with("line", append.line());
            }
            isBroken = true;
        }
    }

    /** Completes the result. Called once. */
    private void end() {
        ProblemException why;
        synchronized (this) {
            if (progressTimer != null) {
                progressTimer.cancel();
            }
            why = failure == null || !hasEffect ? failure : failure.withPossibleEffect();
        }
        reservation.close();
        if (why == null) {
            result.complete(runs);
        } else {
            result.completeExceptionally(why.with("committed", runs.count()));
        }
    }
}
