package dev.pando.runtime.env;

import dev.pando.Member;
import dev.pando.internal.loop.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls a member's subscribers, one at a time and in publication order, on an event loop that does nothing else. The
 * member never depends on that loop, so subscribers may block. The first subscription creates the loop. Thread-safe.
 */
public final class Notifier {
    /** How many notifications may be queued for one subscriber. Beyond that, its oldest one is dropped. */
    static final int MAX_QUEUED = 1024;

    private static final long DRAIN_TIMEOUT_MS = 1_000;

    private final Supplier<EventLoop> newLoop;
    private final Consumer<String> warnings;
    private final CountDownLatch drained = new CountDownLatch(1);
    private final Object lock = new Object();

    // Guarded by lock.
    private final ArrayDeque<Notification> queue = new ArrayDeque<>();
    private @Nullable EventLoop loop;
    private boolean closed;

    /** Whether a {@link #deliverNext} task is queued or running. */
    private boolean isDelivering;

    private record Notification(Subscriber<?> subscriber, Runnable call) {}

    /** @param newLoop creates the loop, whose failure handler receives what a subscriber throws */
    public Notifier(Supplier<EventLoop> newLoop, Consumer<String> warnings) {
        this.newLoop = newLoop;
        this.warnings = warnings;
    }

    /** @param retainedValues how many of the latest values a new subscriber receives first */
    public <T> Topic<T> newTopic(int retainedValues) {
        return new Topic<>(retainedValues);
    }

    /** Accepts no more values or subscribers, and closes the loop once the queued notifications are delivered. */
    void close() {
        synchronized (lock) {
            closed = true;
            if (!isDelivering) {
                proceed();
            }
        }
    }

    /**
     * Gives the subscribers of a stopped member a second to receive their last notifications. Returns at once if the
     * caller is a subscriber or is interrupted.
     */
    public void awaitLastNotifications() {
        synchronized (lock) {
            if (loop == null || loop.isRunningHere()) {
                return;
            }
        }
        try {
            boolean unused = drained.await(DRAIN_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Schedules the next delivery, or ends a closed notifier. The caller holds the lock. */
    private void proceed() {
        isDelivering = !queue.isEmpty();
        if (isDelivering) {
            Objects.requireNonNull(loop).execute(this::deliverNext);
        } else if (closed) {
            if (loop != null) {
                loop.close();
            }
            drained.countDown();
        }
    }

    private void deliverNext() {
        Notification next;
        synchronized (lock) {
            next = queue.poll();
            if (next != null) {
                next.subscriber().queued--;
            }
        }
        try {
            if (next != null) {
                next.call().run();
            }
        } finally {
            Thread.interrupted(); // one subscriber's interrupt must not fail the next one's blocking calls
            synchronized (lock) {
                proceed();
            }
        }
    }

    /** A sequence of values with its subscribers. */
    public final class Topic<T> {
        private final int retainedValues;

        /** Guarded by lock. */
        private final List<Subscriber<T>> subscribers = new ArrayList<>();

        /** Copied on write, since values are rare. */
        private volatile List<T> retained = List.of();

        private Topic(int retainedValues) {
            this.retainedValues = retainedValues;
        }

        /** Returns the latest values, oldest first. */
        public List<T> retained() {
            return retained;
        }

        /** Queues the value for every subscriber. Never waits for one. */
        public void publish(T value) {
            synchronized (lock) {
                List<T> all = new ArrayList<>(retained);
                all.add(value);
                retained = List.copyOf(all.subList(Math.max(0, all.size() - retainedValues), all.size()));
                if (!closed) {
                    subscribers.forEach(subscriber -> subscriber.enqueue(value));
                }
            }
        }

        /** Subscribes to the retained values and all later ones. Does nothing once the notifier is closed. */
        public Member.Subscription subscribe(Consumer<T> consumer) {
            Subscriber<T> subscriber = new Subscriber<>(Objects.requireNonNull(consumer, "consumer"));
            synchronized (lock) {
                if (!closed) {
                    if (loop == null) {
                        loop = newLoop.get();
                    }
                    subscribers.add(subscriber);
                    retained.forEach(subscriber::enqueue);
                }
            }
            return () -> {
                synchronized (lock) {
                    subscribers.remove(subscriber);
                    queue.removeIf(notification -> notification.subscriber().equals(subscriber));
                }
            };
        }
    }

    /** One subscription. Guarded by lock. */
    private final class Subscriber<T> {
        private final Consumer<T> consumer;
        private int queued;
        private boolean hasOverflowed;

        Subscriber(Consumer<T> consumer) {
            this.consumer = consumer;
        }

        void enqueue(T value) {
            if (queued == MAX_QUEUED) {
                dropOldest();
            }
            queued++;
            queue.add(new Notification(this, () -> consumer.accept(value)));
            if (!isDelivering) {
                proceed();
            }
        }

        private void dropOldest() {
            for (Iterator<Notification> all = queue.iterator(); queued == MAX_QUEUED; ) {
                if (all.next().subscriber().equals(this)) {
                    all.remove();
                    queued--;
                }
            }
            if (!hasOverflowed) {
                hasOverflowed = true;
                warnings.accept("A subscriber of onTerm, onLeadership, onRoster or onEvent is " + MAX_QUEUED
                        + " notifications behind, so its oldest ones are being dropped. Move slow work out of the"
                        + " member's subscribers.");
            }
        }
    }
}
