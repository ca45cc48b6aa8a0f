package dev.pando.cli.output;

import dev.pando.Backup;

/** Describes a backup in words. */
public final class BackupText {
    private BackupText() {}

    /** Returns a noun phrase for what the backup holds. */
    public static String contents(Backup backup) {
        String snapshot = "a snapshot up to entry " + backup.snapshotIndex();
        String entries = "entries " + (backup.snapshotIndex() + 1) + " to " + backup.lastIndex();
        String held = backup.snapshotIndex() == 0
                ? entries
                : backup.snapshotIndex() == backup.lastIndex() ? snapshot : snapshot + " and " + entries;
        return held + " of cluster " + backup.cluster();
    }
}
