package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.SQLITE;

import java.util.List;

/** Mutants of a transactional service's migrations. */
final class SqliteMigrationMutants {
    private SqliteMigrationMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "transaction-migration-sends-a-stale-effect",
                    "A large migration overwrites a command that ran between its chunks.",
                    SQLITE.edit("internal/transactional/RecordedMigrations", "chunks.stopSending();", "")),
            Mutant.of(
                    "transaction-migration-mixes-chunks",
                    "A leader continues another leader's chunks with its own.",
                    SQLITE.edit("internal/transactional/MigrationChunks", "!Arrays.equals(chunk, next())", "false")),
            Mutant.of(
                    "transaction-migration-runs-out-of-order",
                    "An inserted file makes an applied migration run again.",
                    SQLITE.edit("internal/transactional/MigrationHistory", "applied.file.equals(wanted.file)", "true")),
            Mutant.of(
                    "transaction-migration-misses-renumbering",
                    "A renumbered script runs twice.",
                    SQLITE.edit("internal/transactional/MigrationHistory", "&& !hasMoved", "")),
            Mutant.of(
                    "transaction-migration-rebuild-cascades",
                    "Rebuilding a table deletes the rows that refer to it.",
                    SQLITE.edit("internal/transactional/ForeignKeyCheck", "&& (sql.isDml() || !isMigration)", "")),
            Mutant.of(
                    "transaction-migration-leaves-orphans",
                    "A migration violates a foreign key.",
                    SQLITE.edit("internal/transactional/MigrationRun", "sum(after) > sum(before)", "false")),
            Mutant.of(
                    "transaction-migration-shows-half-a-schema",
                    "A query on a new cluster sees only the first migrations.",
                    SQLITE.edit(
                            "internal/transactional/MigrationHistory",
                            "isInitializing &= hasSuccessor;",
                            "isInitializing = false;")),
            Mutant.of(
                    "transaction-migration-preview-hides-commands",
                    "After a first migration has failed, queries miss all writes.",
                    SQLITE.edit("internal/transactional/RecordedMigrations", "history.endInitializing();", "")),
            Mutant.of(
                    "transaction-migration-leaves-an-import-behind",
                    "A query on an imported cluster sees the old schema.",
                    SQLITE.edit("internal/transactional/RecordedMigrations", "migrateImport();", "")));
}
