package dev.pando.internal.evolution;

import org.jspecify.annotations.Nullable;

/**
 * How far the migrations of one state machine instance have run, as of its last timer entry.
 *
 * @param term the term of that entry; 0 if there is none, or if a migration has run since
 * @param version the version that was active at that entry
 * @param completed describes the migrations up to that version; null if one has not run, because it is postponed
 * @param recordedVersion the active version at the last {@link MigrationRecord} that the instance has verified, or -1
 * @param restoredVersion the highest version whose migrations had all run in the restored snapshot, or -1
 */
public record MigrationProgress(
        long term, int version, @Nullable MigrationRecord completed, int recordedVersion, int restoredVersion) {
    public static final MigrationProgress NONE = restoredUpTo(-1);

    public static MigrationProgress restoredUpTo(int version) {
        return new MigrationProgress(0, 0, null, -1, version);
    }
}
