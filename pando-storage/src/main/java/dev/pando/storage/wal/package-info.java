/**
 * The write-ahead log: one Raft group's entries in append-only segments, with its term and vote.
 *
 * <p>{@code docs/reference/storage-format.md} describes the format. The entry point is
 * {@link dev.pando.storage.wal.SegmentedLog}.
 */
@NullMarked
package dev.pando.storage.wal;

import org.jspecify.annotations.NullMarked;
