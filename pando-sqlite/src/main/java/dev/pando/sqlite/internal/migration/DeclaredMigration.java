package dev.pando.sqlite.internal.migration;

/**
 * A migration as the application has declared it.
 *
 * @param file the path within its folder; empty if it has no file
 * @param code a {@link Script}, or the application's own code
 */
public record DeclaredMigration(String file, MigrationCode code) {
    /** The checksum of a version without a migration. */
    public static final long NO_STEP = 0;

    /**
     * The declared checksum of a migration in Java. In the current edition, the table holds this value minus the {@link
     * SqlChecksum} of the statements that the migration ran.
     */
    public static final long CODE = -1;

    public static String nameOf(int version) {
        return version == 0 ? "The schema" : "Migration " + version;
    }

    public long checksum() {
        return code instanceof Script script ? script.checksum : CODE;
    }

    public String describe(int version) {
        return nameOf(version) + (file.isEmpty() ? "" : " (" + file + ")");
    }
}
