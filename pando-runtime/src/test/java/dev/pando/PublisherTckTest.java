package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.pando.testsupport.RealClock;
import java.lang.ref.WeakReference;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.reactivestreams.FlowAdapters;
import org.reactivestreams.tck.TestEnvironment;
import org.reactivestreams.tck.flow.FlowPublisherVerification;
import org.testng.SkipException;

/**
 * Runs the Reactive Streams TCK against {@link Log#publisher} of a real member. The TCK is written for TestNG; this
 * class calls its test methods from JUnit, so that a skipped rule fails the build. Only the rules for which the TCK has
 * no test ({@code untested_}) may be skipped.
 */
@Tag("real-clock")
@Tag("extended")
final class PublisherTckTest {
    /** How long to wait for an expected signal. Only a failing test waits this long. */
    private static final long SIGNAL_TIMEOUT_MS = RealClock.TIMEOUT_MS;

    /** How long to watch for a signal that must not come. A slow host can only make such a check pass. */
    private static final long NO_SIGNAL_MS = 50;

    /** The TCK gives the publisher a fixed time to release a subscriber, so this rule has a test of its own. */
    private static final String RELEASE_RULE =
            "required_spec313_cancelMustMakeThePublisherEventuallyDropAllReferencesToTheSubscriber";

    /** More entries than any test of the TCK consumes. */
    private static final int ENTRIES = 1_000;

    private final ExecutorService executor = Executors.newFixedThreadPool(4);
    private Member running;
    private Member closed;

    @BeforeEach
    void start(@TempDir Path dir) {
        running = TestOptions.realClock().segmentBytes(256 << 10).dataDir(dir).start(":0");
        running.log().appendAll(Collections.nCopies(ENTRIES, new byte[1]));
        closed = TestOptions.realClock().ephemeral().start(":0");
        closed.close();
    }

    @AfterEach
    void stop() {
        running.close();
        executor.shutdownNow();
    }

    @TestFactory
    Stream<DynamicTest> thePublisherFollowsEveryRule() {
        List<Method> rules = Arrays.stream(Verification.class.getMethods())
                .filter(method -> method.isAnnotationPresent(org.testng.annotations.Test.class))
                .sorted(Comparator.comparing(Method::getName))
                .toList();
        assertThat(rules).hasSize(38);
        return rules.stream()
                .filter(rule -> !rule.getName().equals(RELEASE_RULE))
                .map(rule -> dynamicTest(rule.getName(), () -> verify(rule)));
    }

    @Test
    void aCancelledSubscriberIsReleased() throws InterruptedException {
        WeakReference<Object> subscriber = subscribeAndCancel();

        long endNanos = System.nanoTime() + RealClock.TIMEOUT.toNanos();
        while (!subscriber.refersTo(null)) {
            assertThat(System.nanoTime() - endNanos)
                    .as("the subscriber is still reachable")
                    .isNegative();
            System.gc();
        }
    }

    private WeakReference<Object> subscribeAndCancel() throws InterruptedException {
        TestEnvironment environment = new TestEnvironment(SIGNAL_TIMEOUT_MS);
        TestEnvironment.ManualSubscriber<Entry> subscriber = environment.newManualSubscriber(
                FlowAdapters.toPublisher(running.log().publisher(1, executor)));
        subscriber.requestNextElement();
        subscriber.cancel();
        return new WeakReference<>(subscriber);
    }

    private void verify(Method rule) throws Throwable {
        TestEnvironment environment = new TestEnvironment(SIGNAL_TIMEOUT_MS, NO_SIGNAL_MS, NO_SIGNAL_MS);
        Verification verification = new Verification(environment);
        verification.setUp();
        try {
            rule.invoke(verification);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof SkipException && rule.getName().startsWith("untested_")) {
                abort("The TCK has no test for this rule.");
            }
            throw e.getCause();
        }
        environment.verifyNoAsyncErrorsNoDelay(); // errors that the TCK recorded on other threads
    }

    private final class Verification extends FlowPublisherVerification<Entry> {
        Verification(TestEnvironment environment) {
            super(environment);
        }

        @Override
        public Flow.Publisher<Entry> createFlowPublisher(long elements) {
            Flow.Publisher<Entry> endless = running.log().publisher(1, executor);
            return subscriber -> endless.subscribe(subscriber == null ? null : new Prefix(subscriber, elements));
        }

        @Override
        public Flow.Publisher<Entry> createFailedFlowPublisher() {
            return closed.log().publisher(1, executor);
        }
    }

    /**
     * Ends the endless log after a number of entries, because the TCK needs finite streams. The TCK's subscriber gets
     * the publisher's own subscription, so demand, cancellation and the order of signals are the publisher's.
     */
    private static final class Prefix implements Flow.Subscriber<Entry> {
        private final Flow.Subscriber<? super Entry> subscriber;
        private Flow.Subscription subscription;
        private long left;

        Prefix(Flow.Subscriber<? super Entry> subscriber, long entries) {
            this.subscriber = subscriber;
            this.left = entries;
        }

        @Override
        public void onSubscribe(Flow.Subscription begun) {
            subscription = begun;
            subscriber.onSubscribe(begun);
            completeIfDone();
        }

        @Override
        public void onNext(Entry entry) {
            left--;
            subscriber.onNext(entry);
            completeIfDone();
        }

        private void completeIfDone() {
            if (left == 0) {
                subscription.cancel();
                subscriber.onComplete();
            }
        }

        @Override
        public void onError(Throwable failure) {
            subscriber.onError(failure);
        }

        @Override
        public void onComplete() {
            subscriber.onComplete();
        }
    }
}
