package dev.pando.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.ClosedException;
import dev.pando.Entry;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.internal.limit.SharedBudget;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.env.BudgetShare;
import dev.pando.storage.store.LogStore;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Flow;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class EntryDispatcherTest {
    private static final int ENTRY_BYTES = 32 << 10;

    /** Larger than the cache for lagging listeners. */
    private static final List<LogEntry> LOG = IntStream.rangeClosed(1, 300)
            .mapToObj(index ->
                    LogEntry.encode(0, index, 1, 0, Proposal.data(new byte[ENTRY_BYTES - LogEntry.HEADER_BYTES])))
            .toList();

    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

    /** Queues tasks until the test runs them. Supports only {@code execute}. */
    private final EventLoop loop = (EventLoop) Proxy.newProxyInstance(
            EventLoop.class.getClassLoader(), new Class<?>[] {EventLoop.class}, (proxy, method, args) -> {
                assertThat(method.getName()).isEqualTo("execute");
                tasks.add((Runnable) args[0]);
                return null;
            });

    private int reads;

    private final LogStore store = (LogStore) Proxy.newProxyInstance(
            LogStore.class.getClassLoader(),
            new Class<?>[] {LogStore.class},
            (proxy, method, args) -> switch (method.getName()) {
                case "baseIndex" -> 0L;
                case "read" -> read((long) args[0], (long) args[1], (int) args[2]);
                default -> throw new AssertionError(method);
            });

    private BudgetShare budget = BudgetShare.UNLIMITED;
    private EntryDispatcher dispatcher = newDispatcher();

    private EntryDispatcher newDispatcher() {
        return new EntryDispatcher(
                loop,
                store,
                budget,
                (failure, retry) -> {
                    throw new AssertionError(failure);
                },
                broken -> {
                    throw new AssertionError(broken);
                });
    }

    private List<LogEntry> read(long from, long to, int maxBytes) {
        reads++;
        long count = Math.min(to - from + 1, Math.max(1, maxBytes / ENTRY_BYTES));
        return entries(from, from + count - 1);
    }

    private static List<LogEntry> entries(long from, long to) {
        return LOG.subList((int) from - 1, (int) to);
    }

    /** Runs at most this many queued tasks. */
    private void run(int count) {
        for (int i = 0; i < count && !tasks.isEmpty(); i++) {
            tasks.remove().run();
        }
    }

    private void runAll() {
        run(Integer.MAX_VALUE);
    }

    /** A listener that records the batches that it receives. */
    private final class RecordingSink implements EntryDispatcher.Sink {
        private final List<List<LogEntry>> batches = new ArrayList<>();
        private final List<@Nullable Throwable> ends = new ArrayList<>();
        private final long from;
        private final EntryDispatcher.Feed feed;

        RecordingSink(long from) {
            this.from = from;
            feed = dispatcher.feed(from, Long.MAX_VALUE, this);
        }

        /** Grants credit for this many more entries. */
        void credit(int entries) {
            feed.credit((long) entries * ENTRY_BYTES);
        }

        List<LogEntry> all() {
            return batches.stream().flatMap(List::stream).toList();
        }

        @Override
        public void accept(List<LogEntry> entries) {
            batches.add(entries);
        }

        @Override
        public void ended(@Nullable Throwable cause) {
            ends.add(cause);
        }
    }

    @Test
    void onAHostQueuedAndCachedEntriesStayWithinTheShareAndTheRestIsReadFromDisk() {
        SharedBudget host = new SharedBudget(16 * ENTRY_BYTES);
        budget = new BudgetShare(host);
        dispatcher = newDispatcher();
        RecordingSink stalled = new RecordingSink(1);
        for (int index = 1; index <= 20; index++) {
            dispatcher.applied(entries(index, index), index);
        }
        assertThat(host.freeBytes()).as("while they are queued").isEqualTo(8 * ENTRY_BYTES);
        runAll();
        for (int index = 21; index <= 40; index++) {
            dispatcher.applied(entries(index, index), index);
            runAll();
        }
        assertThat(host.freeBytes()).as("while they are cached").isEqualTo(8 * ENTRY_BYTES);

        dispatcher.dropCache();
        runAll();

        assertThat(host.freeBytes()).isEqualTo(16 * ENTRY_BYTES);
        stalled.credit(40);
        runAll();
        assertThat(stalled.all()).isEqualTo(entries(1, 40));
    }

    /** A disk read loads a whole frame, even if only a part of it is needed. */
    @Test
    void laggingSubscriberIsServedByBatchedReads() {
        dispatcher.applied(LOG, LOG.size());
        List<LogEntry> received = new ArrayList<>();

        new EntryPublisher(dispatcher, 1, tasks::add).subscribe(new Flow.Subscriber<>() {
            private Flow.@Nullable Subscription subscription;

            @Override
            public void onSubscribe(Flow.Subscription given) {
                subscription = given;
                given.request(1);
            }

            @Override
            public void onNext(Entry entry) {
                received.add(entry.encoded());
                Objects.requireNonNull(subscription).request(1);
            }

            @Override
            public void onError(Throwable failure) {
                throw new AssertionError(failure);
            }

            @Override
            public void onComplete() {
                throw new AssertionError("A log does not end.");
            }
        });
        runAll();

        assertThat(received).isEqualTo(LOG);
        assertThat(reads).as("a whole buffer of 8 entries, then halves").isEqualTo(1 + (LOG.size() - 8) / 4);
    }

    @Test
    void listenerAddedWhileTheMemberStopsIsClosed() {
        RecordingSink listener = new RecordingSink(1);
        assertThat(listener.ends).isEmpty();
        dispatcher.end(null); // before the loop has registered the listener
        runAll();
        assertThat(listener.ends).hasSize(1).first().isInstanceOf(ClosedException.class);
    }

    @Test
    void caughtUpListenerReceivesBatchesWithoutCopiesOrReads() {
        RecordingSink listener = new RecordingSink(1);
        listener.credit(100);
        runAll();
        List<LogEntry> first = entries(1, 20);
        List<LogEntry> second = entries(21, 22);
        dispatcher.applied(first, 0);
        dispatcher.applied(second, 0);
        runAll();
        assertThat(listener.batches).hasSize(2);
        assertThat(listener.batches.get(0)).isSameAs(first);
        assertThat(listener.batches.get(1)).isSameAs(second);
        assertThat(reads).isZero();
    }

    @Test
    void laggingListenerIsServedFromTheCache() {
        RecordingSink lagging = new RecordingSink(1);
        RecordingSink quick = new RecordingSink(1);
        quick.credit(100);
        runAll();
        dispatcher.applied(entries(1, 5), 0);
        dispatcher.applied(entries(6, 10), 0);
        runAll();
        assertThat(quick.all()).isEqualTo(entries(1, 10));
        assertThat(lagging.all()).isEmpty();
        lagging.credit(100);
        runAll();
        assertThat(lagging.all()).isEqualTo(entries(1, 10));
        assertThat(reads).isZero();
    }

    @Test
    void randomlyLaggingListenersReceiveEachEntryOnceInOrder() {
        for (int seed = 0; seed < 200; seed++) {
            dispatcher = newDispatcher();
            SplittableRandom random = new SplittableRandom(seed);
            int maxCredit = 1 << random.nextInt(8);
            int maxTasks = 1 << random.nextInt(6);
            List<RecordingSink> listeners = new ArrayList<>();
            int applied = 0;
            int durable = 0;
            while (applied < LOG.size()) {
                switch (random.nextInt(10)) {
                    case 0 -> listeners.add(new RecordingSink(random.nextInt(1, applied + 3)));
                    case 1, 2 -> {
                        int last = Math.min(LOG.size(), applied + random.nextInt(1, 20));
                        dispatcher.applied(entries(applied + 1, last), durable);
                        applied = last;
                    }
                    case 3 -> {
                        durable = random.nextInt(durable, applied + 1);
                        dispatcher.durable(durable);
                    }
                    case 4, 5 -> listeners.forEach(listener -> listener.credit(random.nextInt(maxCredit)));
                    default -> run(random.nextInt(maxTasks));
                }
            }
            dispatcher.durable(applied);
            listeners.forEach(listener -> listener.credit(LOG.size()));
            runAll();
            for (RecordingSink listener : listeners) {
                assertThat(listener.all().stream().mapToLong(LogEntry::index))
                        .as("seed " + seed)
                        .containsExactlyElementsOf(LongStream.rangeClosed(listener.from, LOG.size())
                                .boxed()
                                .toList());
            }
        }
    }
}
