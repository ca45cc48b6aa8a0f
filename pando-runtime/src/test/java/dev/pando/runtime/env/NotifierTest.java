package dev.pando.runtime.env;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.pando.Member;
import dev.pando.runtime.ManualLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class NotifierTest {
    private final ManualLoop loop = new ManualLoop();
    private final List<String> warnings = new ArrayList<>();
    private final List<Integer> received = new ArrayList<>();
    private int loopsCreated;
    private final Notifier notifier = new Notifier(
            () -> {
                loopsCreated++;
                return loop;
            },
            warnings::add);
    private final Notifier.Topic<Integer> topic = notifier.newTopic(2);

    @Test
    void theFirstSubscriptionCreatesTheLoop() {
        topic.publish(1);
        assertThat(loopsCreated).isZero();
        topic.subscribe(received::add);
        topic.subscribe(received::add);
        assertThat(loopsCreated).isEqualTo(1);
    }

    @Test
    void subscribersReceiveRetainedValuesAndThenAllTopicsInPublicationOrder() {
        Notifier.Topic<Integer> other = notifier.newTopic(1);
        List.of(1, 2, 3).forEach(topic::publish);
        topic.subscribe(received::add);
        other.subscribe(received::add);
        other.publish(4);
        topic.publish(5);
        other.publish(6);
        loop.runUntil(0);
        assertThat(received).containsExactly(2, 3, 4, 5, 6);
    }

    @Test
    void closingASubscriptionDropsItsQueuedNotifications() {
        Member.Subscription subscription = topic.subscribe(received::add);
        topic.publish(1);
        subscription.close();
        topic.publish(2);
        loop.runUntil(0);
        assertThat(received).isEmpty();
    }

    @Test
    void aSubscriberThatFallsBehindLosesOnlyItsOwnOldestNotifications() {
        Notifier.Topic<Integer> quiet = notifier.newTopic(1);
        quiet.publish(-1);
        quiet.subscribe(received::add);
        topic.subscribe(received::add);
        IntStream.range(0, Notifier.MAX_QUEUED + 10).forEach(topic::publish);
        loop.runUntil(0);
        assertThat(received)
                .isEqualTo(IntStream.concat(IntStream.of(-1), IntStream.range(10, Notifier.MAX_QUEUED + 10))
                        .boxed()
                        .toList());
        assertThat(warnings).singleElement().asString().contains("1024 notifications behind");
    }

    @Test
    void anErrorOrInterruptInOneSubscriberDoesNotReachTheNext() {
        List<Boolean> interrupted = new ArrayList<>();
        topic.subscribe(value -> {
            Thread.currentThread().interrupt();
            throw new StackOverflowError();
        });
        topic.subscribe(value -> interrupted.add(Thread.interrupted()));
        topic.publish(1);
        assertThatExceptionOfType(StackOverflowError.class).isThrownBy(() -> loop.runUntil(0));
        loop.runUntil(0);
        assertThat(interrupted).containsExactly(false);
    }

    @Test
    void closingDeliversWhatIsQueuedAndNothingLater() {
        topic.subscribe(received::add);
        topic.publish(1);
        topic.publish(2);
        notifier.close();
        topic.publish(3);
        topic.subscribe(received::add);
        loop.runUntil(0);
        assertThat(received).containsExactly(1, 2);
    }
}
