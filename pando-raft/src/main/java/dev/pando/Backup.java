package dev.pando;

import dev.pando.core.membership.ClusterId;

/**
 * A summary of the backup that {@link PandoClient#backup} wrote.
 *
 * @param cluster the cluster whose log was backed up
 * @param lastIndex the index of the last entry. The backup holds every entry from 1 to this index, which includes all
 *     entries acknowledged before the backup began
 * @param lastTerm the term of the last entry
 * @param bytes the number of bytes written
 */
public record Backup(ClusterId cluster, long lastIndex, long lastTerm, long bytes) {}
