package dev.pando.runtime.divergence;

import java.util.Arrays;
import java.util.List;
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

    /** The first {@link #size} elements are the checkpoints, in index order. */
    private Checkpoint[] checkpoints = new Checkpoint[0];

    // Thinning runs every few hundred commands. It reads these copies, which is much faster than visiting each object.
    private long[] indexes = new long[0];
    private byte[] ranks = new byte[0];

    private int size;

    static int rank(long previousIndex, long index) {
        return Long.SIZE - 1 - Long.numberOfLeadingZeros(index ^ previousIndex);
    }

    void add(Checkpoint checkpoint) {
        if (size == checkpoints.length) {
            resize(size + size / 2 + LATEST);
        }
        checkpoints[size] = checkpoint;
        indexes[size] = checkpoint.index();
        ranks[size] = (byte) checkpoint.rank();
        size++;
    }

    private void resize(int capacity) {
        checkpoints = Arrays.copyOf(checkpoints, capacity);
        indexes = Arrays.copyOf(indexes, capacity);
        ranks = Arrays.copyOf(ranks, capacity);
    }

    int size() {
        return size;
    }

    List<Checkpoint> all() {
        return List.of(Arrays.copyOf(checkpoints, size));
    }

    Checkpoint first() {
        return size == 0 ? Checkpoint.ORIGIN : checkpoints[0];
    }

    Checkpoint last() {
        return size == 0 ? Checkpoint.ORIGIN : checkpoints[size - 1];
    }

    @Nullable Checkpoint find(long index) {
        int position = countUpTo(index) - 1;
        return position >= 0 && indexes[position] == index ? checkpoints[position] : null;
    }

    /** Returns the latest checkpoint before an index. */
    Checkpoint before(long index) {
        int count = countUpTo(index - 1);
        return count == 0 ? Checkpoint.ORIGIN : checkpoints[count - 1];
    }

    private int countUpTo(long index) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (indexes[middle] <= index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Forgets checkpoints until at most {@code limit} remain, or until the density is {@link #MIN_DENSITY}. */
    void thin(int limit) {
        int[] kept = select(0, limit, MIN_DENSITY);
        Checkpoint[] before = checkpoints;
        checkpoints = new Checkpoint[before.length];
        size = kept.length;
        for (int i = 0; i < size; i++) {
            checkpoints[i] = before[kept[i]];
            indexes[i] = indexes[kept[i]];
            ranks[i] = ranks[kept[i]];
        }
        if (size < checkpoints.length / 4) {
            resize(size);
        }
    }

    /** Returns the checkpoints after an index, at the highest density that has at most {@code limit} of them. */
    List<Checkpoint> after(long index, int limit, int minDensity) {
        return Arrays.stream(select(countUpTo(index), limit, minDensity))
                .mapToObj(position -> checkpoints[position])
                .toList();
    }

    /** Like {@link #after}, but takes and returns positions. */
    private int[] select(int from, int limit, int minDensity) {
        byte[] densities = new byte[size];
        int[] countsByDensity = new int[Long.SIZE + 1];
        for (int position = from; position < size; position++) {
            densities[position] = (byte) lowestDensityThatKeeps(position);
            countsByDensity[densities[position]]++;
        }
        int density = -1;
        int count = 0;
        while (density < Long.SIZE && (density < minDensity || count + countsByDensity[density + 1] <= limit)) {
            density++;
            count += countsByDensity[density];
        }
        int[] selected = new int[count];
        int found = 0;
        for (int position = from; position < size; position++) {
            if (densities[position] <= density) {
                selected[found] = position;
                found++;
            }
        }
        return selected;
    }

    private int lowestDensityThatKeeps(int position) {
        if (position == 0 || position >= size - LATEST) {
            return 0;
        }
        long age = indexes[size - 1] - indexes[position];
        return Long.SIZE - Long.numberOfLeadingZeros(age >>> ranks[position]);
    }
}
