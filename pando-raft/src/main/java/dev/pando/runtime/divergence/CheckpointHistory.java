package dev.pando.runtime.divergence;

import java.util.ArrayList;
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

    /** In index order. */
    private List<Checkpoint> checkpoints = new ArrayList<>();

    static int rank(long previousIndex, long index) {
        return Long.SIZE - 1 - Long.numberOfLeadingZeros(index ^ previousIndex);
    }

    void add(Checkpoint checkpoint) {
        checkpoints.add(checkpoint);
    }

    int size() {
        return checkpoints.size();
    }

    Checkpoint first() {
        return checkpoints.isEmpty() ? Checkpoint.ORIGIN : checkpoints.get(0);
    }

    Checkpoint last() {
        return checkpoints.isEmpty() ? Checkpoint.ORIGIN : checkpoints.get(checkpoints.size() - 1);
    }

    @Nullable Checkpoint find(long index) {
        int position = countUpTo(index) - 1;
        return position >= 0 && checkpoints.get(position).index() == index ? checkpoints.get(position) : null;
    }

    /** Returns the latest checkpoint before an index. */
    Checkpoint before(long index) {
        int count = countUpTo(index - 1);
        return count == 0 ? Checkpoint.ORIGIN : checkpoints.get(count - 1);
    }

    private int countUpTo(long index) {
        int low = 0;
        int high = checkpoints.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (checkpoints.get(middle).index() <= index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Forgets checkpoints until at most {@code limit} remain, or until the density is {@link #MIN_DENSITY}. */
    void thin(int limit) {
        checkpoints = after(0, limit, MIN_DENSITY);
    }

    /** Returns the checkpoints after an index, at the highest density that has at most {@code limit} of them. */
    List<Checkpoint> after(long index, int limit, int minDensity) {
        int from = countUpTo(index);
        long lastIndex = last().index();
        byte[] densities = new byte[checkpoints.size()];
        int[] countsByDensity = new int[Long.SIZE + 1];
        for (int position = from; position < checkpoints.size(); position++) {
            densities[position] = (byte) lowestDensityThatKeeps(position, lastIndex);
            countsByDensity[densities[position]]++;
        }
        int density = -1;
        int count = 0;
        while (density < Long.SIZE && (density < minDensity || count + countsByDensity[density + 1] <= limit)) {
            density++;
            count += countsByDensity[density];
        }
        List<Checkpoint> selected = new ArrayList<>(count);
        for (int position = from; position < checkpoints.size(); position++) {
            if (densities[position] <= density) {
                selected.add(checkpoints.get(position));
            }
        }
        return selected;
    }

    private int lowestDensityThatKeeps(int position, long lastIndex) {
        if (position == 0 || position >= checkpoints.size() - LATEST) {
            return 0;
        }
        Checkpoint checkpoint = checkpoints.get(position);
        long age = lastIndex - checkpoint.index();
        return Long.SIZE - Long.numberOfLeadingZeros(age >>> checkpoint.rank());
    }
}
