package dev.pando.host.runtime;

import dev.pando.Host;
import dev.pando.Member;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.LoopKind;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Implements {@link Host#onMember}. Subscribers run on a loop of their own, which the first subscription creates. Unlike
 * a member's notifier, it drops no notification, because a host may start thousands of members at once. Thread-safe.
 */
final class MemberSubscribers {
    private final Environment environment;
    private final HostLogger log;

    // Guarded by this.
    private final Set<Member> running = new LinkedHashSet<>();
    private final List<Subscriber> subscribers = new ArrayList<>();
    private @Nullable EventLoop loop;
    private boolean isClosed;

    MemberSubscribers(Environment environment, HostLogger log) {
        this.environment = environment;
        this.log = log;
    }

    /** Called when {@link Host#member} has begun to return the member. */
    void started(Member member) {
        synchronized (this) {
            running.add(member);
            subscribers.forEach(subscriber -> subscriber.enqueue(member));
        }
        member.closed().whenComplete((done, cause) -> stopped(member));
    }

    private synchronized void stopped(Member member) {
        running.remove(member);
        subscribers.forEach(subscriber -> subscriber.pending.remove(member));
    }

    synchronized Member.Subscription subscribe(Consumer<Member> consumer) {
        Objects.requireNonNull(consumer, "consumer");
        if (isClosed) {
            return () -> {};
        }
        if (loop == null) {
            loop = environment.loop(
                    LoopKind.NOTIFIER,
                    "pando-host-notifier",
                    failure -> log.log(Level.WARN, failure, "A subscriber of onMember threw an exception."));
        }
        Subscriber subscriber = new Subscriber(consumer, loop);
        subscribers.add(subscriber);
        running.forEach(subscriber::enqueue);
        return subscriber;
    }

    synchronized void close() {
        isClosed = true;
        subscribers.clear();
        if (loop != null) {
            loop.close();
        }
    }

    private final class Subscriber implements Member.Subscription {
        private final Consumer<Member> consumer;
        private final EventLoop delivery;

        /** Guarded by the outer object. A member leaves when it stops, so a blocked subscriber retains none. */
        private final Set<Member> pending = new LinkedHashSet<>();

        Subscriber(Consumer<Member> consumer, EventLoop delivery) {
            this.consumer = consumer;
            this.delivery = delivery;
        }

        void enqueue(Member member) {
            pending.add(member);
            delivery.execute(this::deliverNext);
        }

        private void deliverNext() {
            Member next;
            synchronized (MemberSubscribers.this) {
                if (pending.isEmpty()) {
                    return;
                }
                next = pending.iterator().next();
                pending.remove(next);
            }
            try {
                consumer.accept(next);
            } finally {
                Thread.interrupted(); // one subscriber's interrupt must not fail the next one's blocking calls
            }
        }

        @Override
        public void close() {
            synchronized (MemberSubscribers.this) {
                subscribers.remove(this);
                pending.clear();
            }
        }
    }
}
