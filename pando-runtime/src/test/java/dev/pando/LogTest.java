package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The API's guarantees for logs, listeners and barriers, on real members. */
@Tag("real-clock")
final class LogTest {
    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private Member seed() {
        return TestOptions.realClock()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve("seed"))
                .start(":0");
    }

    @Test
    void severalPayloadsKeepTheirOrder() {
        try (Member member = seed()) {
            List<Appended> where = member.log().appendAll(List.of(bytes("a"), bytes("b"), bytes("c")));
            assertThat(where).extracting(Appended::index).isSorted();
            assertThat(GrowingTest.read(member, 3)).containsExactly("a", "b", "c");
            assertThat(member.log().appendAll(List.of())).isEmpty();
        }
    }

    @Test
    void listenerDeliversConsecutiveIndexesIncludingInternalEntries() {
        try (Member member = seed()) {
            Appended last = member.log().append(bytes("a"));
            List<Entry> read = new ArrayList<>();
            try (Listener entries = member.log().listen(1)) {
                while (read.size() < last.index()) {
                    read.add(entries.next());
                }
                assertThat(entries.poll(Duration.ZERO)).isEmpty();
            }
            assertThat(read)
                    .extracting(Entry::kind)
                    .containsExactly(Entry.Kind.CONFIG, Entry.Kind.NOOP, Entry.Kind.SESSION, Entry.Kind.DATA);
            assertThat(read).extracting(Entry::index).containsExactly(1L, 2L, 3L, 4L);
        }
    }

    @Test
    void eachSequentialAppendCausesOneSync() {
        try (Member member = seed()) {
            Log log = member.log();
            log.append(bytes("opens the session"));
            long before = log.syncs();
            log.append(bytes("a"));
            log.append(bytes("b"));
            assertThat(log.syncs()).isEqualTo(before + 2);
        }
    }

    @Test
    void aListenerWithATinyBufferGetsEverything() {
        try (Member member = seed()) {
            List<byte[]> payloads = new ArrayList<>();
            for (int i = 0; i < 500; i++) {
                payloads.add(bytes("n" + i));
            }
            member.log().appendAll(payloads);
            List<String> read = new ArrayList<>();
            try (Listener entries = member.log().listen(1, 1)) {
                while (read.size() < 500) {
                    Entry entry = entries.next();
                    if (entry.kind() == Entry.Kind.DATA) {
                        read.add(new String(entry.payload(), UTF_8));
                    }
                }
            }
            assertThat(read).startsWith("n0", "n1").endsWith("n499").doesNotHaveDuplicates();
        }
    }

    @Test
    void aClosedListenerEndsItsConsumersLoop() throws Exception {
        try (Member member = seed()) {
            Listener entries = member.log().listen(1);
            CountDownLatch reading = new CountDownLatch(1);
            CompletableFuture<Void> loop = CompletableFuture.runAsync(() -> {
                for (Entry entry : entries) {
                    assertThat(entry.index()).isPositive();
                    reading.countDown();
                }
            });
            assertThat(reading.await(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS))
                    .isTrue();
            entries.close();
            loop.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
            assertThatExceptionOfType(ClosedException.class).isThrownBy(entries::next);
        }
    }

    @Test
    @Tag("extended")
    void listenerFailsWhenItsMemberCloses() {
        Member member = seed();
        Listener entries = member.log().listen(1_000_000);
        member.close();
        assertThatExceptionOfType(ClosedException.class).isThrownBy(entries::next);
    }

    @Test
    @Tag("extended")
    void aListenerOfAStoppedMemberEndsAtOnce() {
        Member member = seed();
        member.close();
        try (Listener entries = member.log().listen(1)) {
            assertThatExceptionOfType(ClosedException.class).isThrownBy(entries::next);
        }
    }

    @Test
    @Tag("extended")
    void subscriberWithAShutDownExecutorBlocksNeitherAppendNorClose() {
        Member member = seed();
        ExecutorService executor = Executors.newSingleThreadExecutor();
        CompletableFuture<Flow.Subscription> subscribed = new CompletableFuture<>();
        member.log().publisher(1, executor).subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscribed.complete(subscription);
            }

            @Override
            public void onNext(Entry item) {}

            @Override
            public void onError(Throwable throwable) {}

            @Override
            public void onComplete() {}
        });
        subscribed.join();
        executor.shutdownNow();
        Listener entries = member.log().listen(1_000_000);
        member.log().append(bytes("x"));
        member.close();
        assertThatExceptionOfType(ClosedException.class).isThrownBy(entries::next);
    }

    @Test
    @Tag("slow")
    void partlySentAppendAllFailsWithOutcomeUnknown() {
        RaftOptions options = TestOptions.realClock()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve("seed"))
                .maxPendingBytes(64 << 10)
                .appendTimeout(TestOptions.BEYOND_A_STALL);
        try (Member seed = options.start(":0")) {
            Member second = TestOptions.realClock()
                    .segmentBytes(256 << 10)
                    .dataDir(dir.resolve("2"))
                    .join(":0", List.of(seed.self().address()));
            seed.log().append(bytes("a session is open"), RealClock.TIMEOUT);
            second.close();
            assertThatExceptionOfType(OutcomeUnknownException.class)
                    .isThrownBy(() -> seed.log().appendAll(List.of(new byte[50 << 10], new byte[50 << 10])));
        }
    }

    @Test
    @Tag("extended")
    void continuationsDoNotRunOnTheNodeThread() throws Exception {
        try (Member member = seed()) {
            Appended where = member.clusterStatus()
                    .thenCompose(status -> member.log().appendAsync(bytes("from a continuation")))
                    .get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
            assertThat(where.index()).isPositive();
            String thread = member.clusterStatus()
                    .thenApply(status -> Thread.currentThread().getName())
                    .get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
            assertThat(thread).doesNotContain("-node");
        }
    }

    @Test
    @Tag("extended")
    void anInterruptedConsumerLosesNothing() {
        try (Member member = seed();
                Listener entries = member.log().listen(1)) {
            Thread.currentThread().interrupt();
            assertThatExceptionOfType(InterruptedOperationException.class)
                    .isThrownBy(() -> member.log().listen(1_000_000).next());
            assertThat(Thread.interrupted()).isTrue();
            assertThat(entries.next().index()).isEqualTo(1);
        }
    }

    @Test
    @Tag("extended")
    void interruptedAppendFailsAndKeepsTheInterruptStatus() {
        try (Member member = seed()) {
            RaftOptions options =
                    TestOptions.realClock().segmentBytes(256 << 10).dataDir(dir.resolve("2"));
            Member second = options.join(ports.address(), List.of(member.self().address()));
            member.log().append(bytes("first"));
            second.close(); // with a quorum, the append could commit before its caller waits
            Thread.currentThread().interrupt();
            assertThatExceptionOfType(RaftException.class)
                    .isThrownBy(() -> member.log().append(bytes("interrupted")))
                    .isInstanceOfAny(OutcomeUnknownException.class, NotDoneException.class);
            assertThat(Thread.interrupted()).isTrue();
            try (Member resumed = options.resume(second.self().address())) {
                long index = member.log().append(bytes("last")).index();
                assertThat(resumed.log().listen(index).next().payload()).isEqualTo(bytes("last"));
            }
        }
    }

    @Test
    @Tag("extended")
    void appendWithoutAQuorumTimesOutWithOutcomeUnknown() {
        try (Member seed = seed()) {
            Member second = TestOptions.realClock()
                    .segmentBytes(256 << 10)
                    .dataDir(dir.resolve("2"))
                    .join(ports.address(), List.of(seed.self().address()));
            seed.log().append(bytes("with both"));
            second.close();
            RaftException failure = catchThrowableOfType(
                    RaftException.class, () -> seed.log().append(bytes("alone"), Duration.ofMillis(200)));
            // A stalled member may not have sent the append before the timeout.
            boolean wasSent = !failure.getMessage().contains("not sent yet");
            assertThat(failure).isInstanceOf(wasSent ? OutcomeUnknownException.class : NotDoneException.class);
            assertThat(failure.mayHaveTakenEffect()).isEqualTo(wasSent);
            String address = second.self().address();
            try (Member again = TestOptions.realClock()
                    .segmentBytes(256 << 10)
                    .dataDir(dir.resolve("2"))
                    .resume(address)) {
                again.log().append(bytes("both again"));
                List<String> expected =
                        wasSent ? List.of("with both", "alone", "both again") : List.of("with both", "both again");
                assertThat(GrowingTest.read(seed, expected.size())).isEqualTo(expected);
            }
        }
    }

    @Test
    @Tag("extended")
    void closedMemberRejectsAppendsBarriersAndLeave() {
        Member member = seed();
        member.close();
        assertThatExceptionOfType(ClosedException.class)
                .isThrownBy(() -> member.log().append(bytes("x")))
                .matches(e -> !e.mayHaveTakenEffect());
        assertThatExceptionOfType(CompletionException.class)
                .isThrownBy(() -> member.log().appendAsync(bytes("x")).join())
                .withCauseInstanceOf(ClosedException.class);
        assertThatExceptionOfType(ClosedException.class)
                .isThrownBy(() -> member.sync().barrier());
        assertThatExceptionOfType(ClosedException.class).isThrownBy(member::leave);
        assertThat(member.clusterStatus()).isCompleted();
        assertThat(member.closed()).isCompleted();
        member.close();
    }

    @Test
    @Tag("extended")
    void appendAboveThePendingLimitFailsIfAsyncAndTimesOutIfBlocking() {
        RaftOptions options = TestOptions.realClock()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve("seed"))
                .maxPendingBytes(64 << 10);
        try (Member seed = options.start(":0")) {
            Member second = TestOptions.realClock()
                    .segmentBytes(256 << 10)
                    .dataDir(dir.resolve("2"))
                    .join(":0", List.of(seed.self().address()));
            second.close();
            CompletableFuture<Appended> fits = seed.log().appendAsync(new byte[60 << 10]);
            CompletableFuture<Appended> tooMuch = seed.log().appendAsync(new byte[10 << 10]);
            assertThat(fits).isNotDone();
            assertThatExceptionOfType(CompletionException.class)
                    .isThrownBy(tooMuch::join)
                    .withCauseInstanceOf(OverloadedException.class);
            assertThatExceptionOfType(NotDoneException.class)
                    .isThrownBy(() -> seed.log().append(new byte[10 << 10], Duration.ofMillis(100)));
            fits.cancel(true); // the close would wait for it
        }
    }

    @Test
    @Tag("extended")
    void unsentAppendReleasesItsBytesOnTimeoutOrCancellation() {
        RaftOptions options = TestOptions.realClock()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve("seed"))
                .maxPendingBytes(64 << 10);
        try (Member seed = options.start(":0")) {
            Member second = TestOptions.realClock()
                    .segmentBytes(256 << 10)
                    .dataDir(dir.resolve("2"))
                    .join(":0", List.of(seed.self().address()));
            second.close(); // nothing is sent without a session, which takes a majority
            for (int i = 0; i < 3; i++) {
                assertThatExceptionOfType(NotDoneException.class)
                        .isThrownBy(() -> seed.log().append(new byte[60 << 10], Duration.ZERO))
                        .withMessageContaining("not sent yet");
            }
            assertThat(seed.log().appendAsync(new byte[60 << 10]).cancel(true)).isTrue();
            CompletableFuture<Appended> fits = seed.log().appendAsync(new byte[60 << 10]);
            assertThat(fits).isNotDone();
            fits.cancel(true); // the close would wait for it
        }
    }

    @Test
    @Tag("extended")
    void timeoutOfAnAppendNamesTheMissingVoter() {
        RaftOptions options = TestOptions.realClock().segmentBytes(256 << 10).dataDir(dir.resolve("seed"));
        String missing = ports.address();
        String address = ports.address();
        try (Member seed = options.start(address)) {
            options.dataDir(dir.resolve("2"))
                    .join(missing, List.of(seed.self().address()))
                    .close();
        }

        try (Member alone = options.start(address)) {
            assertThatExceptionOfType(NotDoneException.class)
                    .isThrownBy(() -> alone.log().append(bytes("alone"), Duration.ZERO))
                    .withMessageContaining("will not be appended. This member knows of no leader.")
                    .withMessageContaining(missing);
        }
    }

    @Test
    @Tag("extended")
    void barrierCoversAppendsMadeOnAnotherMember() {
        try (Member seed = seed();
                Member second = TestOptions.realClock()
                        .segmentBytes(256 << 10)
                        .dataDir(dir.resolve("2"))
                        .join(":0", List.of(seed.self().address()))) {
            Appended where = seed.log().append(bytes("x"));
            long barrier = second.sync().barrier();
            assertThat(barrier).isGreaterThanOrEqualTo(where.index());
            CompletableFuture<Void> applied = second.sync().awaitAsync(barrier);
            assertThat(applied).isNotDone();
            second.sync().ack(barrier);
            applied.join();
            second.sync().await(barrier);
            assertThatExceptionOfType(NotDoneException.class)
                    .isThrownBy(() -> second.sync().await(barrier + 1, Duration.ofMillis(20)));
        }
    }

    @Test
    @Tag("extended")
    void subscribersReceiveTermsAndRosters() throws Exception {
        LinkedBlockingQueue<Roster> rosters = new LinkedBlockingQueue<>();
        LinkedBlockingQueue<Term> terms = new LinkedBlockingQueue<>();
        try (Member seed = seed()) {
            Member.Subscription ofRosters = seed.onRoster(rosters::add);
            Member.Subscription ofTerms = seed.onTerm(terms::add);
            Peer second;
            try (Member joined = TestOptions.realClock()
                    .segmentBytes(256 << 10)
                    .dataDir(dir.resolve("2"))
                    .join(":0", List.of(seed.self().address()))) {
                second = joined.self();
            }
            assertThat(poll(rosters).voters()).containsExactly(seed.self());
            assertThat(poll(rosters).learners()).containsExactly(second);
            assertThat(poll(rosters).voters()).containsExactlyInAnyOrder(seed.self(), second);
            assertThat(poll(terms).leader()).contains(seed.self());
            ofRosters.close();
            ofTerms.close();
        }
    }

    @Test
    @Tag("extended")
    void publisherHonoursDemandInOrderAndFailsWhenItsMemberCloses() throws Exception {
        Member member = seed();
        member.log().appendAll(List.of(bytes("a"), bytes("b")));
        LinkedBlockingQueue<Object> signals = new LinkedBlockingQueue<>();
        CompletableFuture<Flow.Subscription> subscribed = new CompletableFuture<>();
        ExecutorService executor = Executors.newSingleThreadExecutor();
        member.log().publisher(1, executor).subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscribed.complete(subscription);
            }

            @Override
            public void onNext(Entry item) {
                signals.add(item.index());
            }

            @Override
            public void onError(Throwable throwable) {
                signals.add(throwable.getClass());
            }

            @Override
            public void onComplete() {
                signals.add("complete");
            }
        });
        Flow.Subscription subscription = subscribed.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
        subscription.request(2);
        assertThat(List.of(poll(signals), poll(signals))).containsExactly(1L, 2L);
        assertThat(signals).isEmpty();
        subscription.request(100);
        assertThat(List.of(poll(signals), poll(signals), poll(signals))).containsExactly(3L, 4L, 5L);
        member.close();
        assertThat(poll(signals)).isEqualTo(ClosedException.class);
        executor.shutdownNow();
    }

    @Test
    @Tag("extended")
    void subscriberReceivesEveryEntryDespiteExecutorRejections() throws Exception {
        Member member = seed();
        ExecutorService executor = Executors.newSingleThreadExecutor();
        AtomicInteger tasks = new AtomicInteger();
        LinkedBlockingQueue<Object> signals = new LinkedBlockingQueue<>();
        Executor full = task -> {
            if (tasks.incrementAndGet() % 2 == 0) {
                throw new RejectedExecutionException();
            }
            executor.execute(task);
        };
        member.log().publisher(1, full).subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscription.request(Long.MAX_VALUE);
            }

            @Override
            public void onNext(Entry item) {
                signals.add(item.index());
            }

            @Override
            public void onError(Throwable throwable) {
                signals.add(throwable.getClass());
            }

            @Override
            public void onComplete() {}
        });
        for (int i = 0; i < 10; i++) {
            long index = member.log().append(bytes("x")).index();
            for (Object next = poll(signals); !next.equals(index); next = poll(signals)) {
                assertThat(next).isInstanceOf(Long.class);
            }
        }
        member.close();
        assertThat(poll(signals)).isEqualTo(ClosedException.class);
        executor.shutdownNow();
    }

    /** A subscriber may block, so only its executor signals it while the member runs. */
    @Test
    @Tag("extended")
    void onErrorRunsOnTheExecutorEvenAfterARejection() throws Exception {
        try (Member member = seed()) {
            ExecutorService executor = Executors.newSingleThreadExecutor();
            Thread own = executor.submit(Thread::currentThread).get();
            AtomicInteger rejections = new AtomicInteger();
            CompletableFuture<Flow.Subscription> subscribed = new CompletableFuture<>();
            CompletableFuture<Thread> signallingThread = new CompletableFuture<>();
            Executor full = task -> {
                if (rejections.getAndSet(0) == 1) {
                    throw new RejectedExecutionException();
                }
                executor.execute(task);
            };
            member.log()
                    .publisher(1_000, full)
                    .subscribe(new ErrorSubscriber(
                            subscribed, failure -> signallingThread.complete(Thread.currentThread())));
            Flow.Subscription subscription = subscribed.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
            executor.submit(() -> {}).get(); // wait until the executor is idle
            rejections.set(1);
            subscription.request(0);
            assertThat(signallingThread.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS))
                    .isEqualTo(own);
            executor.shutdownNow();
        }
    }

    @Test
    @Tag("extended")
    void errorThatTheExecutorRejectsIsDeliveredWhenTheMemberCloses() throws Exception {
        CompletableFuture<Throwable> error = new CompletableFuture<>();
        try (Member member = TestOptions.realClock()
                .dataDir(dir.resolve("small"))
                .segmentBytes(8 << 10)
                .start(":0")) {
            List<Appended> all = member.log().appendAll(Collections.nCopies(20, new byte[2_000]));
            member.log().compact(all.get(19).index(), List.of());
            AtomicInteger tasks = new AtomicInteger();
            CompletableFuture<Void> rejected = new CompletableFuture<>();
            Executor acceptsOneTask = task -> {
                if (tasks.incrementAndGet() > 1) {
                    rejected.complete(null);
                    throw new RejectedExecutionException();
                }
                task.run();
            };
            member.log()
                    .publisher(1, acceptsOneTask)
                    .subscribe(new ErrorSubscriber(new CompletableFuture<>(), error::complete));
            rejected.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
        }
        assertThat(error.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS)).isInstanceOf(CompactedException.class);
    }

    /** A subscriber that requests nothing and reports the terminal error. */
    private record ErrorSubscriber(CompletableFuture<Flow.Subscription> subscribed, Consumer<Throwable> error)
            implements Flow.Subscriber<Entry> {
        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscribed.complete(subscription);
        }

        @Override
        public void onNext(Entry item) {}

        @Override
        public void onError(Throwable failure) {
            error.accept(failure);
        }

        @Override
        public void onComplete() {}
    }

    @Test
    @Tag("extended")
    void clusterStatusReportsLeaderAddressesAndLag() throws Exception {
        try (Member seed = seed();
                Member second = TestOptions.realClock()
                        .segmentBytes(256 << 10)
                        .dataDir(dir.resolve("2"))
                        .join(":0", List.of(seed.self().address()))) {
            Appended last = second.log().append(bytes("x"));
            Status status = second.clusterStatus().get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
            assertThat(status.self()).isEqualTo(seed.self().id());
            assertThat(status.leader()).contains(seed.self().id());
            assertThat(status.commitIndex()).isEqualTo(last.index());
            assertThat(status.canCommit()).isTrue();
            assertThat(status.members())
                    .extracting(Status.MemberStatus::address)
                    .containsExactlyInAnyOrder(
                            seed.self().address(), second.self().address());
            assertThat(status.members()).extracting(Status.MemberStatus::lag).containsOnly(0L);
        }
    }

    private static <T> T poll(LinkedBlockingQueue<T> queue) throws InterruptedException {
        T value = queue.poll(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
        if (value == null) {
            throw new AssertionError("Nothing came within " + RealClock.TIMEOUT.toSeconds() + " s.");
        }
        return value;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
