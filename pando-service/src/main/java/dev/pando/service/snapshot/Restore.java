package dev.pando.service.snapshot;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds a state from new objects, and from the initial values that their constructors create. A {@link GraphReader}
 * takes the data from a snapshot, and a {@link TrialRestore} from the running state. Not thread-safe.
 *
 * <p>A restore fills the initial objects and collections, but replaces arrays, records and holders such as an {@code
 * AtomicLong}. A comparator or transient helper must therefore reach other fields through {@code this}. A collection
 * keeps the class that it has in the snapshot, even if a release changes the initializer.
 */
abstract class Restore {
    /** For each initial object, the one that another call of the same constructor has put in its place. */
    final IdentityHashMap<Object, Object> twins = new IdentityHashMap<>();

    /** The initial values that were filled. A constructor may put one object in fields that differ later. */
    private final Set<Object> claimed = Collections.newSetFromMap(new IdentityHashMap<>());

    private final List<Filling> deferred = new ArrayList<>();

    /** @param problem completes a sentence about the filling's container */
    abstract IOException cannotFill(Filling filling, String problem);

    /** Returns the argument that a record's constructor gets for a restored component. */
    @Nullable Object argumentFor(@Nullable Object component) {
        return component;
    }

    /** Notes what a record's constructor has stored in place of an argument. */
    void replaced(Object argument, Object stored) {}

    /** Returns an initial value that the caller may fill, or null if it already holds another value. */
    final @Nullable Object claim(Object initial) {
        boolean isFirst = claimed.add(initial);
        return isFirst ? initial : null;
    }

    /** Fills a container later, when the object whose constructor has created it has all its fields. */
    final void defer(Filling filling) {
        deferred.add(filling);
    }

    final int deferredCount() {
        return deferred.size();
    }

    final void fillDeferredFrom(int position) throws IOException {
        if (position == deferred.size()) {
            return;
        }
        List<Filling> due = deferred.subList(position, deferred.size());
        for (Filling filling : Filling.runIndependent(due)) {
            fill(filling);
        }
        due.clear();
    }

    final void fill(Filling filling) throws IOException {
        try {
            filling.run();
        } catch (RuntimeException e) {
            IOException failure = cannotFill(filling, "rejects its elements with " + e);
            failure.initCause(e);
            throw failure;
        }
        if (filling.size() != filling.expectedSize()) {
            throw cannotFill(
                    filling, "accepts only " + filling.size() + " of its " + filling.expectedSize() + " elements");
        }
    }
}
