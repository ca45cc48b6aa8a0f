package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.SQLITE;

import java.util.List;

/** Mutants of the recording and the replay of SQL in transactional services. */
final class RecordedSqlMutants {
    private RecordedSqlMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "transaction-sql-with-is-a-read",
                    "A write that starts with WITH counts as a read.",
                    SQLITE.edit(
                            "internal/transactional/engine/SqlClassifier",
                            "SqlRules.mayWrite(tokens)",
                            "SqlRules.mayWrite(tokens) && !tokens.get(0).equals(\"WITH\")")),
            Mutant.of(
                    "transaction-sql-ddl-is-a-read",
                    "DDL is not recorded.",
                    SQLITE.edit(
                            "internal/transactional/engine/SqlClassifier",
                            "write(Kind.DEFINITION,",
                            "write(Kind.REPORT,")),
            Mutant.of(
                    "transaction-sql-select-may-write",
                    "A SELECT changes the database without being recorded.",
                    SQLITE.edit("internal/transactional/Recorder", "requireNothingWritten();", "")),
            Mutant.of(
                    "transaction-sql-script-continues-after-nul",
                    "A script runs statements that SQLite would not read.",
                    SQLITE.edit(
                            "internal/transactional/engine/SqlClassifier",
                            "end < 0 ? sql : sql.substring(0, end)",
                            "sql")),
            Mutant.of(
                    "transaction-sql-failed-statement-keeps-rows",
                    "A caught OR FAIL keeps rows that are not recorded.",
                    SQLITE.edit(
                            "internal/transactional/Recorder",
                            "sql.isDml() && !mayKeepRows(sql, facts)",
                            "sql.isDml()")),
            Mutant.of(
                    "transaction-sql-rolled-back-write-is-recorded",
                    "Members apply a write that the handler rolled back.",
                    SQLITE.edit("internal/transactional/Recorder", "changes.truncate(savepoints.get(depth));", "")),
            Mutant.of(
                    "transaction-sql-last-row-id-is-local",
                    "Each member uses its own last_insert_rowid().",
                    SQLITE.edit(
                            "internal/transactional/engine/Replayer", "engine.scratch.setLastRowId(lastRowId);", "")),
            Mutant.of(
                    "transaction-sql-counters-are-local",
                    "Each member uses its own changes().",
                    SQLITE.edit(
                            "internal/transactional/engine/RecordedFunctions", "inputs.nextResult(local)", "local")),
            Mutant.of(
                    "transaction-sql-seed-is-lost",
                    "Members generate other random values than the leader.",
                    SQLITE.edit(
                            "internal/changes/Changes", "putValue(write.inputs().seed);", "putValue(new byte[16]);")),
            Mutant.of(
                    "transaction-sql-random-bytes-repeat",
                    "A statement's random bytes repeat after one block.",
                    SQLITE.edit("internal/changes/Inputs", "blockCount++;", "")),
            Mutant.of(
                    "transaction-sql-open-pragma-blocks-savepoints",
                    "The result of a pragma stays open in SQLite.",
                    SQLITE.edit(
                            "internal/jdbc/StatementProxy",
                            "== ParsedSql.Kind.SELECT",
                            "!= ParsedSql.Kind.INSERT && statement.hasColumns()")),
            Mutant.of(
                    "transaction-sql-float-is-truncated",
                    "A float parameter becomes an integer.",
                    SQLITE.edit("internal/jdbc/Compiled", "value instanceof Float ||", "")),
            Mutant.of(
                    "transaction-sql-full-text-follows-batches",
                    "The rows of a full-text index depend on the batches.",
                    SQLITE.edit(
                            "internal/transactional/engine/WriteEngine",
                            "facts.hasVirtualTables() || !sql.isDml()",
                            "false")),
            Mutant.of(
                    "transaction-sql-full-text-resets-the-row-id",
                    "FTS3 and FTS4 make each generated key 0.",
                    SQLITE.edit("internal/transactional/engine/FullTextBuffers", "scratch.setLastRowId(ofWrite);", "")),
            Mutant.of(
                    "transaction-sql-full-text-option-goes-unnoticed",
                    "An unsafe option is accepted, and SQLite before 3.55 keeps an option that was rolled back.",
                    SQLITE.edit(
                            "internal/transactional/engine/SqlClassifier",
                            "configTableOf(tokens).ifPresent(names::add);",
                            "")),
            Mutant.of(
                    "transaction-sql-column-names-are-random",
                    "Each member gives a new table other column names.",
                    SQLITE.edit("internal/transactional/RowChecks", "verifyColumnNames();", "")),
            Mutant.of(
                    "transaction-sql-clock-is-local",
                    "Each member reads its own clock.",
                    SQLITE.edit(
                            "internal/transactional/engine/RecordedFunctions",
                            "Instant.ofEpochMilli(dateMs)",
                            "Instant.now()")),
            Mutant.of(
                    "transaction-sql-zone-is-local",
                    "Each member uses its own time zone.",
                    SQLITE.edit(
                            "internal/transactional/engine/RecordedFunctions", "return record(name, arguments);", "")),
            Mutant.of(
                    "transaction-sql-index-reads-the-clock",
                    "An index may depend on the clock.",
                    SQLITE.edit(
                            "internal/transactional/RowChecks",
                            "if (!functions.unstableCalls.isEmpty())",
                            "if (false)")),
            Mutant.of(
                    "transaction-sql-deferred-key-is-unchecked",
                    "A deferred violation reaches the log.",
                    SQLITE.edit(
                            "internal/transactional/Recorder",
                            "facts.hasDeferredKeys() || isDeferring()",
                            "isDeferring()")),
            Mutant.of(
                    "transaction-sql-deferring-forgets-violations",
                    "Turning defer_foreign_keys off hides a violation.",
                    SQLITE.edit(
                            "internal/transactional/Recorder",
                            "isOn || setting != Setting.DEFER_FOREIGN_KEYS",
                            "true")),
            Mutant.of(
                    "transaction-sql-deferred-check-commits",
                    "The check of deferred constraints commits the evaluation.",
                    SQLITE.edit("internal/transactional/engine/Scratch", "reader.pin();", "reader.run(\"BEGIN\");")),
            Mutant.of(
                    "transaction-sql-setting-outlives-its-handler",
                    "A pragma also applies to the next handler.",
                    SQLITE.edit("internal/transactional/EvaluationTransaction", "engine.resetSettings();", "")),
            Mutant.of(
                    "transaction-sql-setting-is-not-replayed",
                    "Members ignore the handler's pragmas.",
                    SQLITE.edit("internal/transactional/engine/Replayer", "engine.useSettings(write.settings());", "")),
            Mutant.of(
                    "transaction-sql-batch-is-not-restored",
                    "After OR ROLLBACK, handlers miss the batch's earlier changes.",
                    SQLITE.edit(
                            "internal/transactional/EvaluationTransaction",
                            "engine.replayer.replay(earlier.changes, earlier.dateMs)",
                            "{}")),
            Mutant.of(
                    "transaction-sql-or-rollback-keeps-the-transaction",
                    "OR ROLLBACK undoes only its statement.",
                    SQLITE.edit("internal/transactional/Recorder", "rollBack.run();", "")),
            Mutant.of(
                    "transaction-sql-rebuild-cascades",
                    "Members apply a migration with foreign keys on.",
                    SQLITE.edit(
                            "internal/transactional/RecordedDatabase",
                            "header.hasForeignKeys()",
                            "options.enforcesForeignKeys()")),
            Mutant.of(
                    "transaction-sql-keys-switch-within-a-batch",
                    "A member ignores a change of foreign keys within its batch.",
                    SQLITE.edit("internal/transactional/RecordedDatabase", "commitApplied(); // SQLite", "// SQLite")),
            Mutant.of(
                    "transaction-sql-statistics-stay-cached",
                    "A running member plans with statistics that were deleted.",
                    SQLITE.edit("internal/transactional/engine/SchemaCache", "link.reloadSchema();", "")),
            Mutant.of(
                    "transaction-sql-shadow-table-stays-cached",
                    "A running member ignores a write to a full-text index's tables.",
                    SQLITE.edit("internal/transactional/engine/SchemaFacts", "name.startsWith(table) &&", "false &&")),
            Mutant.of(
                    "transaction-sql-plan-stays-cached",
                    "A member reuses a plan that was made for another date.",
                    SQLITE.edit("internal/transactional/engine/WriteEngine", "facts.hasStatistics() ?", "false ?")),
            Mutant.of(
                    "transaction-sql-statistics-cover-records",
                    "ANALYZE stores statistics that depend on the batches.",
                    SQLITE.edit(
                            "internal/transactional/engine/WriteEngine",
                            "sql.kind() == ParsedSql.Kind.ANALYZE",
                            "false")),
            Mutant.of(
                    "transaction-sql-temporary-table-survives",
                    "A temporary table outlives its handler.",
                    SQLITE.edit(
                            "internal/transactional/Recorder", "engine.schema.facts().hasTemporaryObjects()", "false")),
            Mutant.of(
                    "transaction-sql-highest-row-id-is-accepted",
                    "A table can make SQLite choose random row ids.",
                    SQLITE.edit(
                            "internal/transactional/RowChecks", "table.rowIds.getMax() == Long.MAX_VALUE", "false")),
            Mutant.of(
                    "transaction-sql-records-are-writable",
                    "A handler can write to Pando's tables.",
                    SQLITE.edit(
                            "internal/transactional/engine/SqlClassifier",
                            "SqlRules.LOCAL_TABLES.contains(name)",
                            "false")),
            Mutant.of(
                    "transaction-sql-row-count-is-not-compared",
                    "A member whose rows differ keeps applying.",
                    SQLITE.edit(
                            "internal/transactional/engine/Replayer",
                            "if (changedRows != write.changedRows())",
                            "if (false)")),
            Mutant.of(
                    "transaction-sql-close-keeps-the-transaction",
                    "Closing a connection rolls nothing back.",
                    SQLITE.edit(
                            "internal/jdbc/ConnectionProxy",
                            "try {\n            if (transaction.isOpen()) {",
                            "try {\n            if (false) {")),
            Mutant.of(
                    "transaction-sql-transactions-alternate",
                    "A rollback can undo a part of another transaction.",
                    SQLITE.edit("internal/jdbc/LogicalTransaction", "!top().owner.equals(this)", "false")),
            Mutant.of(
                    "transaction-sql-undone-transaction-commits",
                    "A commit succeeds although its writes were undone.",
                    SQLITE.edit("internal/jdbc/LogicalTransaction", "frame.owner.state = State.UNDONE;", "")),
            Mutant.of(
                    "transaction-sql-open-transaction-commits",
                    "Writes take effect without their commit.",
                    SQLITE.edit(
                            "internal/transactional/EvaluationTransaction",
                            "connections.hasUndecidedWrites()",
                            "false")),
            Mutant.of(
                    "transaction-sql-driver-escapes",
                    "A handler can cast metadata to the driver's statement.",
                    SQLITE.edit(
                            "internal/jdbc/PreparedStatementProxy",
                            "viewOf(ParameterMetaData.class, statement)",
                            "statement")),
            Mutant.of(
                    "transaction-sql-any-thread-may-write",
                    "Another thread can use a handler's connection.",
                    SQLITE.edit(
                            "internal/jdbc/Connections",
                            "turns != null || thread.equals(Thread.currentThread())",
                            "true")),
            Mutant.of(
                    "transaction-sql-connection-outlives-its-handler",
                    "A kept statement still writes.",
                    SQLITE.edit("internal/jdbc/Connections", "isEnded = true;", "")),
            Mutant.of(
                    "transaction-sql-result-stays-open",
                    "A forgotten result locks the leader's tables.",
                    SQLITE.edit("internal/jdbc/Connections", "pool.releaseAll();", "")),
            Mutant.of(
                    "transaction-sql-metadata-stays-open",
                    "A forgotten result of the metadata locks the leader's tables.",
                    SQLITE.edit("internal/jdbc/TrackingConnection", "created.add(statement);", "")),
            Mutant.of(
                    "transaction-sql-inspection-may-write",
                    "The function for the next deadline can write.",
                    SQLITE.edit("internal/transactional/Recorder", "if (isReadOnly)", "if (false)")),
            Mutant.of(
                    "transaction-sql-failed-handler-keeps-rows",
                    "Later handlers see the rows of one that threw.",
                    SQLITE.edit(
                            "internal/transactional/EvaluationTransaction",
                            "engine.control(\"ROLLBACK TO pando_handler\");",
                            "")),
            Mutant.of(
                    "transaction-sql-caught-error-is-forgotten",
                    "A handler continues after a write has ended halfway.",
                    SQLITE.edit("internal/jdbc/JdbcProxy", "connections.failure = e;", "")),
            Mutant.of(
                    "transaction-sql-statement-ignores-cancellation",
                    "A running statement outlasts the timeout.",
                    SQLITE.edit(
                            "internal/transactional/EvaluationTransaction",
                            "recorder::shouldInterrupt",
                            "() -> false")),
            Mutant.of(
                    "transaction-sql-full-disk-halts",
                    "A full disk during an evaluation halts the leader.",
                    SQLITE.edit("internal/connection/Links", "space.hasCaused(cause)", "false"),
                    SQLITE.edit("internal/connection/Links", "Fault.isIoError(cause)", "true")),
            Mutant.of(
                    "transaction-sql-corruption-is-ignored",
                    "The results of a batch count although the store has failed.",
                    SQLITE.edit(
                            "internal/transactional/RecordedDatabase",
                            "        link.links.requireIntact();\n    }",
                            "    }")),
            Mutant.of(
                    "transaction-sql-import-renumbers-rows",
                    "An import changes row ids.",
                    SQLITE.edit(
                            "internal/transactional/ImportedFile",
                            "source.set(\"auto_vacuum = FULL\");",
                            "source.set(\"auto_vacuum = FULL\"); source.run(\"VACUUM\");")),
            Mutant.of(
                    "transaction-sql-file-never-shrinks",
                    "Freed pages stay in the file.",
                    SQLITE.edit("internal/transactional/RecordedDatabase", "checkpoints.shrinkFile();", "")));
}
