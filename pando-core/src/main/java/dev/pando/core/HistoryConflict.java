package dev.pando.core;

/**
 * A contradiction between the entries that this member has committed and another member's log.
 *
 * @param index the index at which the two logs are known to differ; at most this member's commit index
 * @param term the term of the other member's entry that shows the difference
 * @param isProven whether the other member has committed that index too, so that the cluster has two histories. If
 *     not, the other member may just be a deposed leader
 */
record HistoryConflict(long index, long term, boolean isProven) {}
