package dev.pando.runtime.log;

import dev.pando.Entry;
import dev.pando.core.entry.LogEntry;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * Publishes committed entries as a {@link Flow.Publisher}. Every subscriber starts at the same index, controls its own
 * demand, and is signalled on the given executor.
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
        new Subscription(subscriber).begin();
    }

    /** One subscriber's subscription. At most one task on the executor signals the subscriber at a time. */
    private final class Subscription implements Flow.Subscription, EntryDispatcher.Sink {
        private final Flow.Subscriber<? super Entry> subscriber;
        private final EntryDispatcher.Feed feed;

        // Guarded by this.
        private final ArrayDeque<Entry> buffer = new ArrayDeque<>();
        private long demand;
        private boolean running = true; // until onSubscribe was called

        /** Consecutive rejections by the executor. Owned by the running task. */
        private int rejections;

        /**
         * Bytes delivered but not yet credited to the feed. Credit is batched because each grant may cost a disk read.
         * Owned by the running task.
         */
        private long owedCredit;

        private boolean over;
        private boolean ending;
        private @Nullable Throwable failure;

        Subscription(Flow.Subscriber<? super Entry> subscriber) {
            this.subscriber = subscriber;
            this.feed = delivery.feed(fromIndex, Long.MAX_VALUE, this);
        }

        void begin() {
            try {
                executor.execute(() -> {
                    subscriber.onSubscribe(this);
                    drain();
                });
            } catch (RuntimeException e) {
                cancel();
                throw e;
            }
            feed.credit(BUFFER_BYTES);
        }

        @Override
        public void request(long n) {
            synchronized (this) {
                if (n <= 0) {
                    ending = true;
                    failure =
                            new IllegalArgumentException("A subscriber must request at least 1 entry, not " + n + ".");
                } else {
                    demand = demand + n < 0 ? Long.MAX_VALUE : demand + n;
                }
            }
            wake();
        }

        @Override
        public void cancel() {
            synchronized (this) {
                over = true;
                buffer.clear();
            }
            feed.close();
        }

        @Override
        public void accept(List<LogEntry> entries) {
            synchronized (this) {
                for (LogEntry entry : entries) {
                    buffer.add(new Entry(entry));
                }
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
                if (running || over) {
                    return;
                }
                running = true;
            }
            submit();
        }

        private void submit() {
            try {
                executor.execute(this::drain);
            } catch (RuntimeException e) {
                rejected();
            }
        }

        /**
         * Retries later, since the executor may be full only briefly. Cancels if it is shut down or keeps rejecting.
         */
        private void rejected() {
            boolean isGone = executor instanceof ExecutorService service && service.isShutdown();
            if (isGone || ++rejections == MAX_REJECTIONS) {
                cancel();
            } else if (!delivery.postpone(RETRY_NANOS, this::submit)) {
                drain(); // on this thread: the dispatcher has ended and cannot retry
            }
        }

        private void drain() {
            rejections = 0;
            for (Entry next = take(); next != null; next = take()) {
                subscriber.onNext(next);
                owedCredit += next.encoded().length();
                if (owedCredit >= BUFFER_BYTES / 2) {
                    feed.credit(owedCredit);
                    owedCredit = 0;
                }
            }
        }

        /** Returns the next entry to deliver, or null if there is nothing to do now. */
        private @Nullable Entry take() {
            Throwable cause;
            synchronized (this) {
                if (over) {
                    running = false;
                    return null;
                }
                boolean invalid = failure instanceof IllegalArgumentException;
                if (!invalid && demand > 0 && !buffer.isEmpty()) {
                    demand--;
                    return buffer.poll();
                }
                if (!ending || !(invalid || buffer.isEmpty())) {
                    running = false;
                    return null;
                }
                over = true;
                cause = failure;
            }
            feed.close();
            if (cause == null) {
                subscriber.onComplete();
            } else {
                subscriber.onError(cause);
            }
            return null;
        }
    }
}
