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
 * What has happened, as this member saw it: the latest is kept for whoever looks later, and told to whoever watches. Written by
 * the node's loop, read by any thread; those who watch are called back on the delivery loop.
 */
public final class EventHistory {
    private final LongSupplier uptimeMs;
    private final EventLoop callbacks;
    private final List<Watcher> watchers = new CopyOnWriteArrayList<>();

    /** Replaced as a whole: events are few. */
    private volatile List<MemberEvent> events = List.of();

    private long count;

    EventHistory(LongSupplier uptimeMs, EventLoop callbacks) {
        this.uptimeMs = uptimeMs;
        this.callbacks = callbacks;
    }

    /** Oldest first. */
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
        watchers.forEach(watcher -> callbacks.execute(watcher::tell));
        return event;
    }

    /** Beginning with those that are kept. */
    public Member.Subscription watch(Consumer<MemberEvent> consumer) {
        Watcher watcher = new Watcher(consumer);
        callbacks.execute(() -> {
            watchers.add(watcher);
            watcher.tell();
        });
        return () -> callbacks.execute(() -> {
            watchers.remove(watcher);
            watcher.isGone = true; // it may be about to be told
        });
    }

    /** The callbacks' loop's. */
    private final class Watcher {
        private final Consumer<MemberEvent> consumer;

        /** The number of the last that it was told. */
        private long told;

        private boolean isGone;

        Watcher(Consumer<MemberEvent> consumer) {
            this.consumer = consumer;
        }

        void tell() {
            for (MemberEvent event : events) {
                if (event.number() > told && !isGone) {
                    told = event.number();
                    consumer.accept(event);
                }
            }
        }
    }
}
