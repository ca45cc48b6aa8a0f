package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The Reactive Streams rules on failing executors and subscribers, which the TCK does not test. */
@Tag("real-clock")
final class PublisherFailuresTest {
    private final Member member = TestOptions.realClock().ephemeral().start(":0");
    private final ExecutorService executor = Executors.newSingleThreadExecutor();
    private final Throwing subscriber = new Throwing();

    @AfterEach
    void close() {
        member.close();
        executor.shutdownNow();
    }

    @Test
    void anExecutorThatRejectsTheSubscriptionIsReportedByOnError() {
        executor.shutdown();

        member.log().publisher(1, executor).subscribe(subscriber);

        assertThat(subscriber.signals).containsExactly("subscribed", "RejectedExecutionException");
    }

    @Test
    void anExecutorThatIsShutDownLaterIsReportedByOnError() throws InterruptedException {
        member.log().publisher(1_000, executor).subscribe(subscriber);
        executor.shutdown();
        assertThat(executor.awaitTermination(1, TimeUnit.MINUTES)).isTrue();

        subscriber.subscription.request(1);

        assertThat(subscriber.signals).containsExactly("subscribed", "RejectedExecutionException");
    }

    @Test
    void aSubscriberThatThrowsIsCancelled() throws InterruptedException {
        BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
        member.log().publisher(1, tasks::add).subscribe(subscriber);
        tasks.take().run();
        subscriber.subscription.request(10);

        assertThatIllegalStateException().isThrownBy(() -> {
            while (true) {
                tasks.take().run();
            }
        });

        member.close();
        assertThat(tasks).isEmpty();
        assertThat(subscriber.signals).containsExactly("subscribed", "entry 1");
    }

    /** Records its signals, and throws at the first entry. */
    private static final class Throwing implements Flow.Subscriber<Entry> {
        final List<String> signals = new CopyOnWriteArrayList<>();
        volatile Flow.Subscription subscription;

        @Override
        public void onSubscribe(Flow.Subscription begun) {
            subscription = begun;
            signals.add("subscribed");
        }

        @Override
        public void onNext(Entry entry) {
            signals.add("entry " + entry.index());
            throw new IllegalStateException("The subscriber failed.");
        }

        @Override
        public void onError(Throwable failure) {
            signals.add(failure.getClass().getSimpleName());
        }

        @Override
        public void onComplete() {
            signals.add("completed");
        }
    }
}
