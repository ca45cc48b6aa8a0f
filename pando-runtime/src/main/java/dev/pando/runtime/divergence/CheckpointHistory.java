package dev.pando.runtime.divergence;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The checkpoints of one state machine instance, which thin out with age. All members keep the same commands, so they
 * have checkpoints in common even if one lags far behind.
 *
 * <p>A command's <em>rank</em> is the highest bit in which its index differs from the previous command's. At a
 * <em>density</em> d, a checkpoint is kept until it is 2<sup>d + rank</sup> indexes old. That keeps about
 * 2<sup>d - 1</sup> checkpoints each time the age doubles. The first command and the latest ones are always kept.
 *
 * <p>Runs on the state machine loop.
 */
final class CheckpointHistory {
    /** The checkpoints at this density lie at most a quarter of their age apart. It is kept even beyond a limit. */
    private static final int MIN_DENSITY = 3;

    /** The number of latest commands that are always kept, so that a mismatch in them is reported by exact index. */
    private static final int LATEST = 5;

    // Every command adds a checkpoint, and most are soon thinned out. So they are stored as rows of numbers, and become
    // objects only when they are read. A row has these columns, and then the sums of the fields.
    private static final int INDEX = 0;
    private static final int RESULT = 1;
    private static final int SUM = 2;
    private static final int RANK = 3;
    private static final int FIELDS = 4;

    /** The first {@link #size} rows are the checkpoints, in index order. */
    private long[] rows = {};

    private int rowLength = FIELDS;
    private int size;

    static int rank(long previousIndex, long index) {
        return Long.SIZE - 1 - Long.numberOfLeadingZeros(index ^ previousIndex);
    }

    /** Adds the checkpoint of the next command, with a copy of the sums of the fields. */
    void addCommand(long index, long result, long[] fields) {
        long previousSum = size == 0 ? 0 : cell(size - 1, SUM);
        add(index, result, previousSum + result, fields, rank(lastIndex(), index));
    }

    void add(Checkpoint checkpoint) {
        add(checkpoint.index(), checkpoint.result(), checkpoint.sum(), checkpoint.fields(), checkpoint.rank());
    }

    private void add(long index, long result, long sum, long[] fields, int rank) {
        if (FIELDS + fields.length > rowLength || (size + 1) * rowLength > rows.length) {
            resize(size + size / 2 + LATEST, Math.max(rowLength, FIELDS + fields.length));
        }
        int start = size * rowLength;
        rows[start + INDEX] = index;
        rows[start + RESULT] = result;
        rows[start + SUM] = sum;
        rows[start + RANK] = rank;
        for (int position = 0; position < rowLength - FIELDS; position++) {
            rows[start + FIELDS + position] = position < fields.length ? fields[position] : 0;
        }
        size++;
    }

    /** A field that is new has the sum 0 in the existing rows. */
    private void resize(int capacity, int newRowLength) {
        long[] resized = new long[capacity * newRowLength];
        for (int position = 0; position < size; position++) {
            System.arraycopy(rows, position * rowLength, resized, position * newRowLength, rowLength);
        }
        rows = resized;
        rowLength = newRowLength;
    }

    private long cell(int position, int column) {
        return rows[position * rowLength + column];
    }

    private Checkpoint get(int position) {
        long[] fields = Arrays.copyOfRange(rows, position * rowLength + FIELDS, (position + 1) * rowLength);
        int rank = (int) cell(position, RANK);
        return new Checkpoint(cell(position, INDEX), cell(position, RESULT), cell(position, SUM), fields, rank);
    }

    int size() {
        return size;
    }

    /** Returns the heap that each checkpoint takes once it is read. */
    int checkpointBytes() {
        return Checkpoint.heapBytes(rowLength - FIELDS);
    }

    List<Checkpoint> all() {
        return IntStream.range(0, size).mapToObj(this::get).toList();
    }

    Checkpoint first() {
        return size == 0 ? Checkpoint.ORIGIN : get(0);
    }

    Checkpoint last() {
        return size == 0 ? Checkpoint.ORIGIN : get(size - 1);
    }

    /** Returns the index of the last command; 0 if there is none. */
    long lastIndex() {
        return size == 0 ? 0 : cell(size - 1, INDEX);
    }

    @Nullable Checkpoint find(long index) {
        int position = countUpTo(index) - 1;
        return position >= 0 && cell(position, INDEX) == index ? get(position) : null;
    }

    /** Returns the latest checkpoint before an index. */
    Checkpoint before(long index) {
        int count = countUpTo(index - 1);
        return count == 0 ? Checkpoint.ORIGIN : get(count - 1);
    }

    private int countUpTo(long index) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (cell(middle, INDEX) <= index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Forgets checkpoints until the rest take at most {@code bytes}, or until the density is {@link #MIN_DENSITY}. */
    void thin(int bytes) {
        int density = highestDensity(0, bytes / checkpointBytes(), MIN_DENSITY);
        int kept = 0;
        for (int position = 0; position < size; position++) {
            if (lowestDensityThatKeeps(position) <= density) {
                System.arraycopy(rows, position * rowLength, rows, kept * rowLength, rowLength);
                kept++;
            }
        }
        size = kept;
        if (size * rowLength < rows.length / 4) {
            resize(size, rowLength);
        }
    }

    /** Returns the checkpoints after an index, at the highest density that has at most {@code limit} of them. */
    List<Checkpoint> after(long index, int limit, int minDensity) {
        int from = countUpTo(index);
        int density = highestDensity(from, limit, minDensity);
        return IntStream.range(from, size)
                .filter(position -> lowestDensityThatKeeps(position) <= density)
                .mapToObj(this::get)
                .toList();
    }

    /** Returns the highest density that keeps at most {@code limit} checkpoints from a position on, or the minimum. */
    private int highestDensity(int from, int limit, int minDensity) {
        int[] countsByDensity = new int[Long.SIZE + 1];
        for (int position = from; position < size; position++) {
            countsByDensity[lowestDensityThatKeeps(position)]++;
        }
        int density = -1;
        int count = 0;
        while (density < Long.SIZE && (density < minDensity || count + countsByDensity[density + 1] <= limit)) {
            density++;
            count += countsByDensity[density];
        }
        return density;
    }

    private int lowestDensityThatKeeps(int position) {
        if (position == 0 || position >= size - LATEST) {
            return 0;
        }
        long age = lastIndex() - cell(position, INDEX);
        return Long.SIZE - Long.numberOfLeadingZeros(age >>> cell(position, RANK));
    }
}
