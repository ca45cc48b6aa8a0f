/**
 * Writes a service's state on the heap to snapshots, field by field. Internal.
 *
 * <p>A restored state must behave exactly like the original, or members diverge. Jackson's data binding would restore a
 * {@code TreeMap} in a {@code Map} field as another class, lose comparators, and duplicate an object that two
 * collections share. This package keeps all three, and fails the snapshot where it cannot, so that the log is kept.
 */
@NullMarked
package dev.pando.service.snapshot;

import org.jspecify.annotations.NullMarked;
