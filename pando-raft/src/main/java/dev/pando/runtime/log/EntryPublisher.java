package dev.pando.runtime.log;

import dev.pando.Entry;
import dev.pando.core.entry.LogEntry;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/** Committed entries for reactive subscribers: each starts at the same index, and gets what it requests. */
public final class EntryPublisher implements Flow.Publisher<Entry> {
    private static final int BUFFER_BYTES = 256 << 10;

    /** A subscriber's executor that is full is tried again after so long, and so often. */
    private static final long AGAIN_NANOS = 10_000_000;

    private static final int MOST_REFUSALS = 6_000;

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

    /** One subscriber: signals are given by at most one task on the executor at a time. */
    private final class Subscription implements Flow.Subscription, EntryDispatcher.Sink {
        private final Flow.Subscriber<? super Entry> subscriber;
        private final EntryDispatcher.Feed feed;

        // Guarded by this.
        private final ArrayDeque<Entry> buffer = new ArrayDeque<>();
        private long demand;
        private boolean running = true; // until onSubscribe was called

        /** How often in a row the executor did not take it. Whoever runs has this. */
        private int refusals;

        /** Bytes that were handed over. The feed hears of many at once, since each time may cost it a read. Whoever runs has this. */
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
                    failure = new IllegalArgumentException("A subscriber must request 1 or more, not " + n + ".");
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
                refused();
            }
        }

        /** The subscriber's executor may be full for a moment. Where it takes nothing more nobody is there to be told. */
        private void refused() {
            boolean isGone = executor instanceof ExecutorService service && service.isShutdown();
            if (isGone || ++refusals == MOST_REFUSALS) {
                cancel();
            } else if (!delivery.postpone(AGAIN_NANOS, this::submit)) {
                drain(); // here: there is no other chance
            }
        }

        private void drain() {
            refusals = 0;
            for (Entry next = take(); next != null; next = take()) {
                subscriber.onNext(next);
                owedCredit += next.encoded().length();
                if (owedCredit >= BUFFER_BYTES / 2) {
                    feed.credit(owedCredit);
                    owedCredit = 0;
                }
            }
        }

        /** The next entry to hand over, or null when there is nothing to do for now. */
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
