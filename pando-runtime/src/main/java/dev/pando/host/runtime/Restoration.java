package dev.pando.host.runtime;

import dev.pando.backup.BackupReader;

/**
 * A backup from which to create a group.
 *
 * @param advanceBy the number of indexes to skip after the backup's last one
 */
record Restoration(BackupReader.Source source, long advanceBy) {}
