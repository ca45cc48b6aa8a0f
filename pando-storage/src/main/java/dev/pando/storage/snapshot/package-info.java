/**
 * Stores snapshots on disk, one file each, and receives snapshots from other members.
 *
 * <p>{@code docs/reference/storage-format.md} describes the format. The entry point is
 * {@link dev.pando.storage.snapshot.FileSnapshotStore}.
 */
@NullMarked
package dev.pando.storage.snapshot;

import org.jspecify.annotations.NullMarked;
