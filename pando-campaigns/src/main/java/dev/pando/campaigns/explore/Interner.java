package dev.pando.campaigns.explore;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Numbers distinct values in the order in which they are added. The exhaustive exploration visits millions of cluster
 * states that share their parts, such as messages, so a state holds only the numbers of its parts.
 *
 * <p>Two states are equivalent if they differ only in the names of the members. To detect that quickly, this class also
 * records what each value becomes under each renaming of the members, which is an index into {@link Permutations}. Not
 * thread-safe.
 */
abstract class Interner<T> {
    final Permutations permutations;
    private final int hashTag;
    private final List<T> values = new ArrayList<>();
    private final Map<T, Integer> numbers = new HashMap<>();

    /** The number of each value after each renaming, indexed by {@link #slot}. */
    private final Longs renamed = new Longs();

    /** The hashes of those numbers, with the same index. */
    private final Longs hashes = new Longs();

    /** @param hashTag the tag in {@link Hashes} for this kind of value */
    Interner(Permutations permutations, int hashTag) {
        this.permutations = permutations;
        this.hashTag = hashTag;
    }

    final int count() {
        return values.size();
    }

    final T get(int number) {
        return values.get(number);
    }

    final @Nullable Integer find(T value) {
        return numbers.get(value);
    }

    /** Returns the number of a value, and adds the value if it is new. */
    int add(T value) {
        Integer existingNumber = numbers.putIfAbsent(value, values.size());
        if (existingNumber != null) {
            return existingNumber;
        }
        values.add(value);
        return values.size() - 1;
    }

    /**
     * Adds a value and all its renamed variants, and returns the number of the value itself.
     *
     * @param byPermutation returns the value under a permutation; permutation 0 renames nothing
     */
    final int addAll(IntFunction<T> byPermutation) {
        int[] variants = new int[permutations.count()];
        for (int permutation = 0; permutation < variants.length; permutation++) {
            T variant = byPermutation.apply(permutation);
            variants[permutation] = add(variant);
        }
        for (int first = 0; first < variants.length; first++) {
            for (int second = 0; second < variants.length; second++) {
                // Renaming a variant again gives the variant of the combined permutation.
                int combined = permutations.composed(second, first);
                setRenamed(variants[first], second, variants[combined]);
            }
        }
        return variants[0];
    }

    final void setRenamed(int number, int permutation, int renamedNumber) {
        renamed.set(slot(number, permutation), renamedNumber);
        hashes.set(slot(number, permutation), Hashes.of(hashTag, renamedNumber));
    }

    final int renamed(int number, int permutation) {
        return (int) renamed.get(slot(number, permutation));
    }

    final long hash(int number, int permutation) {
        return hashes.get(slot(number, permutation));
    }

    private int slot(int number, int permutation) {
        return number * permutations.count() + permutation;
    }
}
