package dev.pando.runtime.log;

import dev.pando.Entry;
import dev.pando.core.entry.LogEntry;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * Publishes committed entries as a {@link Flow.Publisher}. Every subscriber starts at the same index, controls its own
 * demand, and is signalled on the given executor. Rule numbers refer to the Reactive Streams specification 1.0.4.
 */
public final class EntryPublisher implements Flow.Publisher<Entry> {
    private static final int BUFFER_BYTES = 256 << 10;

    /** The delay between retries when a subscriber's executor rejects a task. */
    private static final long RETRY_NANOS = 10_000_000;

    private static final int MAX_REJECTIONS = 6_000;

    private final EntryDispatcher delivery;
    private final long fromIndex;
    private final Executor executor;

    public EntryPublisher(EntryDispatcher delivery, long fromIndex, Executor executor) {
        this.delivery = delivery;
        this.fromIndex = fromIndex;
        this.executor = executor;
    }

    @Override
    public void subscribe(Flow.Subscriber<? super Entry> subscriber) {
        new Subscription(Objects.requireNonNull(subscriber, "subscriber")).begin();
    }

    /** One subscriber's subscription. At most one task on the executor signals the subscriber at a time. */
    private final class Subscription implements Flow.Subscription, EntryDispatcher.Sink {
        private final EntryDispatcher.Feed feed;

        // Guarded by this.
        /** The undelivered batches. Only the running task uses the iterators, so it may do so without the lock. */
        private final ArrayDeque<Iterator<LogEntry>> buffer = new ArrayDeque<>();

        private long demand;

        /** Null once the subscription is over, so that the subscriber can be garbage collected (rule 3.13). */
        private Flow.@Nullable Subscriber<? super Entry> subscriber;

        private boolean running = true; // until onSubscribe was called

        /** Consecutive rejections by the executor. Owned by the running task. */
        private int rejections;

        /**
         * Bytes delivered but not yet credited to the feed. Credit is batched because each grant may cost a disk read.
         * Owned by the running task.
         */
        private long owedCredit;

        /** Whether the subscriber has thrown. With an inline executor, that would look like a rejection. */
        private volatile boolean hasThrown;

        private boolean ending;
        private @Nullable Throwable failure;

        Subscription(Flow.Subscriber<? super Entry> subscriber) {
            this.subscriber = subscriber;
            this.feed = delivery.feed(fromIndex, Long.MAX_VALUE, this);
        }

        void begin() {
            try {
                executor.execute(this::start);
            } catch (Throwable e) {
                if (hasThrown) {
                    throw e;
                }
                abort(e);
                start(); // on this thread: subscribe() reports a rejection by onError (rule 1.9)
                return;
            }
            feed.credit(BUFFER_BYTES);
        }

        private void start() {
            try {
                Objects.requireNonNull(subscriber()).onSubscribe(this);
            } catch (Throwable e) {
                subscriberFailed();
                throw e;
            }
            drain();
        }

        @Override
        public void request(long n) {
            if (n <= 0) {
                abort(new IllegalArgumentException(
                        "A subscriber must request at least 1 entry, not " + n + " (Reactive Streams rule 3.9)."));
            } else {
                synchronized (this) {
                    demand = demand + n < 0 ? Long.MAX_VALUE : demand + n;
                }
            }
            wake();
        }

        @Override
        public void cancel() {
            synchronized (this) {
                subscriber = null;
                buffer.clear();
            }
            feed.close();
        }

        /** Makes the error the next signal, ahead of any buffered entries. */
        private synchronized void abort(Throwable cause) {
            buffer.clear();
            ending = true;
            failure = cause;
        }

        /** Cancels the subscription of a subscriber that threw (rule 2.13). */
        private void subscriberFailed() {
            hasThrown = true;
            cancel();
        }

        private synchronized Flow.@Nullable Subscriber<? super Entry> subscriber() {
            return subscriber;
        }

        @Override
        public void accept(List<LogEntry> entries) {
            synchronized (this) {
                if (ending || subscriber == null) {
                    return;
                }
                buffer.add(entries.iterator());
            }
            wake();
        }

        @Override
        public void ended(@Nullable Throwable cause) {
            synchronized (this) {
                ending = true;
                if (failure == null) {
                    failure = cause;
                }
            }
            wake();
        }

        private void wake() {
            synchronized (this) {
                if (running || subscriber == null) {
                    return;
                }
                running = true;
            }
            submit();
        }

        private void submit() {
            try {
                executor.execute(this::drain);
            } catch (Throwable e) {
                if (hasThrown) {
                    throw e;
                }
                rejected(e);
            }
        }

        /**
         * Retries later, since the executor may be full only briefly. Fails the subscription if the executor is shut
         * down or keeps rejecting (rule 1.4).
         */
        private void rejected(Throwable rejection) {
            boolean isGone = executor instanceof ExecutorService service && service.isShutdown();
            if (isGone || ++rejections == MAX_REJECTIONS) {
                abort(rejection);
                drain(); // on this thread: the executor cannot deliver the error
            } else if (!delivery.postpone(RETRY_NANOS, this::submit)) {
                drain(); // on this thread: the dispatcher has ended and cannot retry
            }
        }

        private void drain() {
            rejections = 0;
            Flow.Subscriber<? super Entry> target = subscriber();
            if (target == null) {
                return;
            }
            try {
                for (Iterator<LogEntry> batch = take(target); batch != null; batch = take(target)) {
                    // Created next to the call, so that the JIT compiler can elide an entry that is not kept.
                    LogEntry next = batch.next();
                    target.onNext(new Entry(next));
                    owedCredit += next.length();
                    if (owedCredit >= BUFFER_BYTES / 2) {
                        feed.credit(owedCredit);
                        owedCredit = 0;
                    }
                }
            } catch (Throwable e) {
                subscriberFailed();
                throw e;
            }
        }

        /**
         * Takes one unit of demand and returns the batch whose next entry meets it, or returns null if there is nothing
         * to do now. Signals the end of the stream.
         */
        private @Nullable Iterator<LogEntry> take(Flow.Subscriber<? super Entry> target) {
            Throwable cause;
            synchronized (this) {
                while (!buffer.isEmpty() && !buffer.element().hasNext()) {
                    buffer.remove();
                }
                if (demand > 0 && !buffer.isEmpty()) {
                    demand--;
                    return buffer.element();
                }
                if (subscriber == null || !ending || !buffer.isEmpty()) {
                    running = false;
                    return null;
                }
                subscriber = null;
                cause = failure;
            }
            feed.close();
            if (cause == null) {
                target.onComplete();
            } else {
                target.onError(cause);
            }
            return null;
        }
    }
}
