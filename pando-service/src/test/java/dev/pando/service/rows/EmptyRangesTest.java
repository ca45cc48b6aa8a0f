package dev.pando.service.rows;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that {@link EmptyRanges} lets a transaction's scans skip the rows that it has deleted, without changing what
 * the scans return.
 */
final class EmptyRangesTest {
    private static final byte[] VALUE = {1};
    private static final boolean ASCENDING = false;
    private static final boolean DESCENDING = true;

    private final EmptyRanges ranges = new EmptyRanges();
    private Tree stored = Tree.EMPTY;
    private Tree changes = Tree.EMPTY;
    private int visitedRows;

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private void fill(int rows) {
        IntStream.range(0, rows).forEach(i -> stored = stored.put(key(i), VALUE));
    }

    private void write(byte[] key, byte[] value) {
        changes = changes.put(key, value);
        ranges.onWrite(new Row(key, value));
    }

    /** Returns the transaction's view: its changes over the stored rows. Counts each stored row that a scan reads. */
    private Overlay rows() {
        return new Overlay(
                new Rows() {
                    @Override
                    public byte[] get(byte[] key) {
                        return stored.get(key);
                    }

                    @Override
                    public Iterator<Row> scan(byte[] from, byte[] to, boolean isDescending) {
                        Iterable<Row> all = () -> stored.scan(from, to, isDescending);
                        return StreamSupport.stream(all.spliterator(), false)
                                .peek(row -> visitedRows++)
                                .iterator();
                    }
                },
                changes);
    }

    @Test
    void drainingSeveralRangesInTurnVisitsEachRowAFewTimes() {
        fill(9_000);

        // Each third of the table loses one row per round: its first, its last, and its second, respectively.
        for (int i = 0; i < 2_999; i++) {
            write(ranges.scan(rows(), key(0), key(3_000), ASCENDING).next().key(), Row.DELETED);
            write(ranges.scan(rows(), key(3_000), key(6_000), DESCENDING).next().key(), Row.DELETED);
            Iterator<Row> behindTheFirst = ranges.scan(rows(), key(6_000), key(9_000), ASCENDING);
            behindTheFirst.next();
            write(behindTheFirst.next().key(), Row.DELETED);
        }

        assertThat(visitedRows).isLessThan(10 * 9_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void scansReturnWhatTheyWouldWithoutTheRanges(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        fill(600);
        for (int step = 0; step < 1_500; step++) {
            int from = random.nextInt(600);
            byte[] to = key(from + 1 + random.nextInt(300));
            boolean isDescending = random.nextBoolean();
            Iterator<Row> expected = rows().scan(key(from), to, isDescending);
            Iterator<Row> actual = ranges.scan(rows(), key(from), to, isDescending);
            for (int left = random.nextInt(8); left > 0 && actual.hasNext(); left--) {
                byte[] found = actual.next().key();
                assertThat(found).isEqualTo(expected.next().key());
                if (random.nextInt(4) == 0) {
                    // Most writes delete the row just found, so that empty ranges form.
                    byte[] writtenKey = random.nextInt(4) == 0 ? key(random.nextInt(600)) : found;
                    byte[] writtenValue = random.nextInt(4) == 0 ? VALUE : Row.DELETED;
                    write(writtenKey, writtenValue);
                }
            }
            assertThat(actual.hasNext()).isEqualTo(expected.hasNext());
        }
    }
}
