package dev.pando.sqlite.internal.sql;

import static dev.pando.sqlite.internal.sql.SettingRule.fixedAt;
import static dev.pando.sqlite.internal.sql.SettingRule.integer;
import static dev.pando.sqlite.internal.sql.SettingRule.matching;
import static dev.pando.sqlite.internal.sql.SettingRule.onOrOff;
import static dev.pando.sqlite.internal.sql.SettingRule.oneOf;
import static dev.pando.sqlite.internal.sql.SettingRule.unsupported;

import java.util.Optional;

/**
 * The rules for SQLite's settings, which are the same for a {@code PRAGMA} statement and for a property. A setting that
 * changes a result or makes a promise is either honoured or rejected. One that only tunes SQLite has no effect, because
 * Pando tunes its connections itself. Stateless.
 */
public final class PragmaRules {
    public static final String SAME_LIMITS = "All members must have SQLite's own limits, so remove it";

    public static final String NO_ENCRYPTION = "Pando does not encrypt its files. Remove it, and encrypt the disk";

    private PragmaRules() {}

    /** @param name in lower case */
    public static SettingRule of(String name) {
        return switch (name) {
            // Honoured
            case "defer_foreign_keys", "foreign_keys", "legacy_alter_table", "query_only", "recursive_triggers" ->
                onOrOff();
            case "busy_timeout" -> matching("[+-]?\\d{1,10}", "a number of milliseconds");

            // Tuning
            case "automatic_index",
                    "cell_size_check",
                    "checkpoint_fullfsync",
                    "empty_result_callbacks",
                    "fullfsync",
                    "legacy_file_format",
                    "read_uncommitted" -> onOrOff();
            case "analysis_limit",
                    "cache_size",
                    "default_cache_size",
                    "incremental_vacuum",
                    "journal_size_limit",
                    "mmap_size",
                    "page_size",
                    "soft_heap_limit",
                    "threads",
                    "wal_autocheckpoint" -> integer();
            case "auto_vacuum" -> matching("none|full|incremental|[0-2]", "NONE, FULL or INCREMENTAL");
            case "cache_spill" -> matching("on|yes|true|off|no|false|[+-]?\\d{1,10}", "true, false or a whole number");
            case "journal_mode" -> oneOf("DELETE", "TRUNCATE", "PERSIST", "MEMORY", "WAL", "OFF");
            case "locking_mode" -> oneOf("NORMAL", "EXCLUSIVE");
            case "synchronous" ->
                matching("off|normal|full|extra|[0-3]|on|yes|true|no|false", "OFF, NORMAL, FULL or EXTRA");
            case "temp_store" -> matching("default|file|memory|[0-2]", "DEFAULT, FILE or MEMORY");

            // Accepted only with SQLite's default
            case "case_sensitive_like" -> fixedAt(false, "Use GLOB instead of LIKE");
            case "count_changes" -> fixedAt(false, "Use the result of executeUpdate()");
            case "encoding" ->
                SettingRule.anyValue().only("utf-?8", "Remove it. An imported database keeps its encoding");
            case "full_column_names" -> fixedAt(false, "Name the columns with AS");
            case "hard_heap_limit" -> integer().only("0", SAME_LIMITS);
            case "ignore_check_constraints" -> fixedAt(false, "Correct the rows, or remove the constraint");
            case "reverse_unordered_selects" -> fixedAt(false, "Use ORDER BY");
            case "secure_delete" ->
                matching("fast|on|yes|true|off|no|false|[0-2]", "true, false or fast")
                        .only(
                                "off|no|false|0",
                                "The Raft log and the backups also hold deleted rows. Remove it, and encrypt the disk");
            case "short_column_names" -> fixedAt(true, "Name the columns with AS");
            case "trusted_schema" -> fixedAt(true, "Remove it, and import only databases that you trust");
            case "writable_schema" ->
                SettingRule.anyValue().only("off|no|false|0|reset", "Change the schema with ALTER, CREATE and DROP");

            // Rejected
            case "application_id", "user_version" ->
                unsupported("Set it on the main database, with a PRAGMA statement in a migration");
            case "data_store_directory", "temp_store_directory" ->
                unsupported("Set the environment variable SQLITE_TMPDIR");
            case "hexkey", "hexrekey", "key", "rekey", "textkey", "textrekey" -> unsupported(NO_ENCRYPTION);
            case "max_page_count" -> unsupported(SAME_LIMITS);
            case "collation_list",
                    "compile_options",
                    "data_version",
                    "database_list",
                    "freelist_count",
                    "function_list",
                    "module_list",
                    "page_count",
                    "pragma_list",
                    "schema_version" -> unsupported("It can only be read");
            default -> value -> Optional.of("is unknown. Correct or remove it");
        };
    }
}
