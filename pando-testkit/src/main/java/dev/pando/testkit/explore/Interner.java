package dev.pando.testkit.explore;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Numbers distinct values in the order in which they are added. For each value and each permutation of member names,
 * it stores the number and the hash of the renamed value.
 */
abstract class Interner<T> {
    final Permutations permutations;
    private final int hashTag;
    private final List<T> values = new ArrayList<>();
    private final Map<T, Integer> numbers = new HashMap<>();

    /** Indexed by value and permutation. */
    private final Longs renamed = new Longs();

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

    int add(T value) {
        Integer known = numbers.putIfAbsent(value, values.size());
        if (known != null) {
            return known;
        }
        values.add(value);
        return values.size() - 1;
    }

    /** Adds a new value under each permutation, and returns its number under the first, which is the identity. */
    final int addAll(IntFunction<T> byPermutation) {
        int[] orbit = new int[permutations.count()];
        for (int p = 0; p < orbit.length; p++) {
            orbit[p] = add(byPermutation.apply(p));
        }
        for (int p = 0; p < orbit.length; p++) {
            for (int q = 0; q < orbit.length; q++) {
                setRenamed(orbit[p], q, orbit[permutations.composed(q, p)]);
            }
        }
        return orbit[0];
    }

    final void setRenamed(int number, int permutation, int name) {
        renamed.set(number * permutations.count() + permutation, name);
        hashes.set(number * permutations.count() + permutation, Hashes.of(hashTag, name));
    }

    final int renamed(int number, int permutation) {
        return (int) renamed.get(number * permutations.count() + permutation);
    }

    final long hash(int number, int permutation) {
        return hashes.get(number * permutations.count() + permutation);
    }
}
