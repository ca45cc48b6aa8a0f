package dev.pando.runtime.metrics;

import dev.pando.Member;
import dev.pando.MemberEvent;
import dev.pando.Status;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the member's most recent {@link MemberEvent}s, such as elections and snapshots, and publishes them to
 * subscribers. The node's loop writes, any thread reads, and subscribers are called on the callback loop.
 */
public final class EventHistory {
    private final LongSupplier uptimeMs;
    private final EventLoop callbacks;
    private final List<Watcher> watchers = new CopyOnWriteArrayList<>();

    /** Copied on write, since events are rare. */
    private volatile List<MemberEvent> events = List.of();

    private long count;

    EventHistory(LongSupplier uptimeMs, EventLoop callbacks) {
        this.uptimeMs = uptimeMs;
        this.callbacks = callbacks;
    }

    /** Returns the retained events, oldest first. */
    public List<MemberEvent> events() {
        return events;
    }

    MemberEvent add(MemberEvent.Kind kind, long term, @Nullable MemberId about, String detail) {
        MemberEvent event =
                new MemberEvent(++count, uptimeMs.getAsLong(), kind, term, Optional.ofNullable(about), detail);
        List<MemberEvent> all = new ArrayList<>(events);
        if (all.size() == Status.MAX_EVENTS) {
            all.remove(0);
        }
        all.add(event);
        events = List.copyOf(all);
        watchers.forEach(watcher -> callbacks.execute(watcher::deliver));
        return event;
    }

    /** Subscribes to events, starting with the retained ones. */
    public Member.Subscription watch(Consumer<MemberEvent> consumer) {
        Watcher watcher = new Watcher(consumer);
        callbacks.execute(() -> {
            watchers.add(watcher);
            watcher.deliver();
        });
        return () -> callbacks.execute(() -> {
            watchers.remove(watcher);
            watcher.isGone = true; // a notification may already be queued
        });
    }

    /** A subscriber. Runs on the callback loop. */
    private final class Watcher {
        private final Consumer<MemberEvent> consumer;

        /** The number of the last event delivered. */
        private long delivered;

        private boolean isGone;

        Watcher(Consumer<MemberEvent> consumer) {
            this.consumer = consumer;
        }

        void deliver() {
            for (MemberEvent event : events) {
                if (event.number() > delivered && !isGone) {
                    delivered = event.number();
                    consumer.accept(event);
                }
            }
        }
    }
}
