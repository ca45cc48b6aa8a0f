package dev.pando.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.storage.CustomLogStore;
import dev.pando.storage.CustomLogStore.Transaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The tests that a {@link CustomLogStore} must pass. Each compares the store with a model, before and after reopening
 * it. No test can cut the power, so check in the store's own documentation that it fsyncs each transaction.
 *
 * @apiNote Extension point.
 */
public abstract class CustomLogStoreContract {
    private static final long NO_TRUNCATION = Long.MAX_VALUE;

    private final SplittableRandom random = new SplittableRandom(1);
    private final NavigableMap<Long, byte[]> expectedEntries = new TreeMap<>();
    private byte @Nullable [] expectedMetadata;
    private @Nullable Path folder;
    private @Nullable CustomLogStore store;

    protected CustomLogStoreContract() {}

    /**
     * Opens the store under test, as {@link CustomLogStore.Factory#open} does. Each test has its own folder, and expects
     * an empty store the first time.
     */
    protected abstract CustomLogStore openStore(Path folder) throws IOException;

    @BeforeEach
    final void open(@TempDir Path in) throws IOException {
        folder = in;
        store = openStore(in);
    }

    @AfterEach
    final void close() throws IOException {
        CustomLogStore open = store;
        store = null;
        if (open != null) {
            open.close();
        }
    }

    @Test
    final void aNewStoreHasNoMetadata() throws IOException {
        checkBeforeAndAfterReopening();
    }

    @Test
    final void theLatestMetadataIsKept() throws IOException {
        for (int bytes : new int[] {81, 1023, 8}) {
            write(new Transaction(0, NO_TRUNCATION, 1, List.of(), bytes(bytes)));
            checkBeforeAndAfterReopening();
        }
    }

    @Test
    final void appendedEntriesAreKeptInIndexOrder() throws IOException {
        write(0, NO_TRUNCATION, 1, 9);
        write(0, NO_TRUNCATION, 10, 300);
        checkBeforeAndAfterReopening();
        write(0, NO_TRUNCATION, 310, 1);
        write(0, NO_TRUNCATION, 311, 0);
        checkBeforeAndAfterReopening();
    }

    @Test
    final void truncatedEntriesAreReplaced() throws IOException {
        write(0, NO_TRUNCATION, 1, 10);
        write(0, 6, 6, 2);
        checkBeforeAndAfterReopening();
        write(0, 1, 1, 12);
        checkBeforeAndAfterReopening();
    }

    @Test
    final void truncatedEntriesAreDeleted() throws IOException {
        write(0, NO_TRUNCATION, 1, 10);
        write(0, 4, 4, 0);
        checkBeforeAndAfterReopening();
        assertThat(store().read(4, 10, Integer.MAX_VALUE))
                .as("entries 4 to 10 after truncating from 4")
                .isEmpty();
        write(0, NO_TRUNCATION, 4, 3);
        checkBeforeAndAfterReopening();
    }

    @Test
    final void compactedEntriesAreDeleted() throws IOException {
        write(0, NO_TRUNCATION, 1, 10);
        write(4, NO_TRUNCATION, 11, 0);
        checkBeforeAndAfterReopening();
        assertThat(store().read(1, 4, Integer.MAX_VALUE))
                .as("entries 1 to 4 after compacting up to 4")
                .isEmpty();
        write(10, NO_TRUNCATION, 11, 0);
        checkBeforeAndAfterReopening();
        write(0, NO_TRUNCATION, 11, 2);
        checkBeforeAndAfterReopening();
    }

    @Test
    final void anEmptiedLogContinuesAtAnyIndex() throws IOException {
        write(0, NO_TRUNCATION, 1, 10);
        write(5, 6, 6, 2);
        checkBeforeAndAfterReopening();
        long far = (1L << 53) + 1; // fits neither an int nor a double
        write(far - 1, NO_TRUNCATION, far, 3);
        checkBeforeAndAfterReopening();
    }

    @Test
    final void aReadStopsAtItsLastIndex() throws IOException {
        write(0, NO_TRUNCATION, 1, 20);
        checkRead(5, 7, Integer.MAX_VALUE);
        checkRead(20, 20, Integer.MAX_VALUE);
    }

    @Test
    final void aReadStopsAtItsByteLimitButReturnsOneEntry() throws IOException {
        write(0, NO_TRUNCATION, 1, 20);
        checkRead(5, 20, 1);
        checkRead(5, 20, 500);
    }

    @Test
    final void largeEntriesAreKept() throws IOException {
        write(new Transaction(0, NO_TRUNCATION, 1, List.of(bytes(70_000), bytes(5 << 20), bytes(52)), bytes(81)));
        checkBeforeAndAfterReopening();
    }

    @Test
    final void aTransactionThatFailsHalfwayChangesNothing() throws IOException {
        write(0, NO_TRUNCATION, 1, 10);
        List<byte[]> failing = new AbstractList<>() {
            @Override
            public byte[] get(int index) {
                if (index == 3) {
                    throw new IllegalStateException("The contract interrupts this transaction.");
                }
                return new byte[60];
            }

            @Override
            public int size() {
                return 5;
            }
        };
        assertThatThrownBy(() -> store().write(new Transaction(2, 6, 6, failing, bytes(81))))
                .as("a write whose entries cannot be read")
                .isInstanceOf(Exception.class);
        reopen();
        check("after a write that failed while it read its entries, and so must be rolled back or not begun");
    }

    @Test
    final void callsMayComeFromDifferentThreads() throws Exception {
        ExecutorService other = Executors.newSingleThreadExecutor();
        try {
            write(0, NO_TRUNCATION, 1, 3);
            other.submit(() -> {
                        check("on another thread");
                        write(0, NO_TRUNCATION, 4, 3);
                        return null;
                    })
                    .get();
        } finally {
            other.shutdown();
        }
        checkBeforeAndAfterReopening();
    }

    @Test
    final void aMixOfTransactionsMatchesTheModel() throws IOException {
        long base = 0;
        long last = 0;
        for (int step = 1; step <= 40; step++) {
            long compactUpTo = last > base && random.nextInt(4) == 0 ? random.nextLong(base, last) + 1 : 0;
            base = Math.max(base, compactUpTo);
            boolean truncates = last > base && random.nextInt(4) == 0;
            long first = truncates ? random.nextLong(base, last) + 1 : last + 1;
            int count = random.nextInt(8);
            write(compactUpTo, truncates ? first : NO_TRUNCATION, first, count);
            last = first + count - 1;
            if (step % 10 == 0) {
                reopen();
            }
            check("after transaction " + step);
        }
    }

    private CustomLogStore store() {
        return Objects.requireNonNull(store, "openStore returned null");
    }

    private void reopen() throws IOException {
        close();
        open(Objects.requireNonNull(folder));
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private void write(long compactUpTo, long truncateFrom, long firstIndex, int count) throws IOException {
        List<byte[]> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            entries.add(bytes(random.nextInt(52, 200)));
        }
        write(new Transaction(compactUpTo, truncateFrom, firstIndex, List.copyOf(entries), bytes(81)));
    }

    private void write(Transaction transaction) throws IOException {
        expectedEntries.headMap(transaction.compactUpTo(), true).clear();
        expectedEntries.tailMap(transaction.truncateFrom(), true).clear();
        long index = transaction.firstIndex();
        for (byte[] entry : transaction.entries()) {
            expectedEntries.put(index++, entry.clone());
        }
        expectedMetadata = transaction.metadata().clone();
        store().write(transaction);
    }

    private void checkBeforeAndAfterReopening() throws IOException {
        check("before reopening");
        reopen();
        check("after reopening");
    }

    private void check(String when) throws IOException {
        assertThat(store().metadata()).as("the metadata %s", when).isEqualTo(expectedMetadata);
        Long next = expectedEntries.ceilingKey(0L);
        while (next != null) {
            int count = checkRead(next, expectedEntries.lastKey(), Integer.MAX_VALUE, when);
            next = expectedEntries.ceilingKey(next + count);
        }
    }

    private void checkRead(long from, long to, int maxBytes) throws IOException {
        int unused = checkRead(from, to, maxBytes, "after appending");
    }

    /** Returns the number of entries read. */
    private int checkRead(long from, long to, int maxBytes, String when) throws IOException {
        List<byte[]> found = store().read(from, to, maxBytes);
        String call = String.format(Locale.ROOT, "read(%d, %d, %d) %s", from, to, maxBytes, when);
        assertThat((long) found.size())
                .as("the number of entries from %s", call)
                .isBetween(1L, to - from + 1);
        long bytes = 0;
        for (int i = 0; i < found.size(); i++) {
            assertThat(bytes)
                    .as("the bytes before entry %d from %s", from + i, call)
                    .isLessThan(maxBytes);
            assertThat(ByteBuffer.wrap(found.get(i)))
                    .withFailMessage("Entry %d from %s is not the entry that was last written there.", from + i, call)
                    .isEqualTo(ByteBuffer.wrap(Objects.requireNonNull(expectedEntries.get(from + i))));
            bytes += found.get(i).length;
        }
        return found.size();
    }
}
