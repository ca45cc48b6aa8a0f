package dev.pando;

/**
 * The state of one member's log after a compaction on request.
 *
 * @param firstIndex the first index that the member still has. It may be below {@code snapshotIndex}, because only whole
 *     segments are deleted, and entries are kept for a lagging follower or a backup in progress
 * @param snapshotIndex the last index that the member's snapshot covers, or 0 if there is none
 * @param logBytes the size of the remaining log, without preallocated space
 * @apiNote Application API.
 */
public record Compaction(long firstIndex, long snapshotIndex, long logBytes) {}
