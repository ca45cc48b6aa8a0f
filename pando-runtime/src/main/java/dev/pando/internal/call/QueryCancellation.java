package dev.pando.internal.call;

import dev.pando.Cancellation;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.EventLoop;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The {@link Cancellation} of one run of a query. Thread-safe. */
public final class QueryCancellation implements Cancellation {
    private static final long REPEAT_NANOS = 100_000_000;

    private static final ThreadLocal<@Nullable Cancellation> CURRENT = new ThreadLocal<>();

    private static final Cancellation NEVER = new Cancellation() {
        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void onCancel(Action action) {
            Objects.requireNonNull(action, "action");
        }
    };

    private final Supplier<EventLoop> actionLoop;
    private final Queue<Action> actions = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean areActionsStarted = new AtomicBoolean();
    private volatile boolean isCancelled;

    /** The loop that runs the actions; null until there is one. */
    private volatile @Nullable EventLoop loop;

    /** Held while the actions run, so that the query cannot end meanwhile. */
    private final Object endLock = new Object();

    /** Changed only under {@link #endLock}. */
    private volatile boolean hasEnded;

    /** @param actionLoop called only if the query adds an action */
    public QueryCancellation(Supplier<EventLoop> actionLoop) {
        this.actionLoop = actionLoop;
    }

    public static Cancellation current() {
        return Objects.requireNonNullElse(CURRENT.get(), NEVER);
    }

    /** Runs the query, with this as the thread's {@linkplain #current current} signal. Call it once. */
    public <T extends @Nullable Object, E extends Exception> T during(CallTracker.Code<T, E> query) throws E {
        CURRENT.set(this);
        try {
            return query.run();
        } finally {
            CURRENT.set(null);
            end();
        }
    }

    /** Stops the actions, because the query has returned or was abandoned. */
    public void end() {
        synchronized (endLock) {
            hasEnded = true;
        }
    }

    /** Cancels the query, which may have yet to begin. Never blocks. */
    public void cancel() {
        isCancelled = true;
        startActionsIfDue();
    }

    @Override
    public boolean isCancelled() {
        return isCancelled;
    }

    @Override
    public void onCancel(Action action) {
        Objects.requireNonNull(action, "action");
        if (!hasEnded) {
            actions.add(action);
            loop = actionLoop.get();
            startActionsIfDue();
        }
    }

    private void startActionsIfDue() {
        EventLoop available = loop;
        if (!isCancelled || available == null) {
            return;
        }
        boolean wereStarted = areActionsStarted.getAndSet(true);
        if (!wereStarted) {
            available.execute(() -> runActions(available));
        }
    }

    private void runActions(EventLoop here) {
        synchronized (endLock) {
            if (hasEnded) {
                return;
            }
            actions.forEach(QueryCancellation::runQuietly);
        }
        here.schedule(REPEAT_NANOS, () -> runActions(here));
    }

    /** A failure is ordinary: for example, the query may already have closed its statement. */
    private static void runQuietly(Action action) {
        try {
            action.run();
        } catch (Throwable thrown) {
            LoggerFactory.getLogger(QueryCancellation.class)
                    .debug("An action that cancels a query has failed.", Failures.contained(thrown));
        }
    }
}
