package dev.pando.sqlite;

/**
 * A migration as the application has declared it.
 *
 * @param file the path within its folder; empty if it has no file
 * @param code a {@link Script}, or the application's own code
 */
record DeclaredMigration(String file, Sqlite.Migration code) {
    long checksum() {
        return code instanceof Script script ? script.checksum : Migrations.CODE;
    }

    String describe(int version) {
        return Migrations.nameOf(version) + (file.isEmpty() ? "" : " (" + file + ")");
    }
}
