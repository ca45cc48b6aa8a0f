package dev.pando.runtime.metrics;

import dev.pando.Member;
import dev.pando.MemberEvent;
import dev.pando.Status;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.env.Notifier;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the member's most recent {@link MemberEvent}s, such as elections and snapshots, and publishes them to
 * subscribers through the {@link Notifier}. The node's loop writes, and any thread reads.
 */
public final class EventHistory {
    private final LongSupplier uptimeMs;
    private final Notifier.Topic<MemberEvent> events;
    private long count;

    EventHistory(LongSupplier uptimeMs, Notifier notifier) {
        this.uptimeMs = uptimeMs;
        this.events = notifier.newTopic(Status.MAX_EVENTS);
    }

    /** Returns the retained events, oldest first. */
    public List<MemberEvent> events() {
        return events.retained();
    }

    MemberEvent add(MemberEvent.Kind kind, long term, @Nullable MemberId about, String detail) {
        MemberEvent event =
                new MemberEvent(++count, uptimeMs.getAsLong(), kind, term, Optional.ofNullable(about), detail);
        events.publish(event);
        return event;
    }

    /** Subscribes to events, starting with the retained ones. */
    public Member.Subscription watch(Consumer<MemberEvent> consumer) {
        return events.subscribe(consumer);
    }
}
