package dev.pando.sqlite.internal.transactional;

import static dev.pando.sqlite.TestStore.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.sqlite.Sqlite;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.sqlite.internal.transactional.engine.SqlClassifier;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.sqlite.SQLiteConfig;

/** Lists every pragma of SQLite and every property of sqlite-jdbc, with what Pando does with its values. */
final class SettingRulesTest {
    /** Each line has a name, and the values that are honoured, that change nothing, and that are rejected. */
    private static final String PRAGMAS = """
            analysis_limit            |          | 400                | many
            auto_vacuum               |          | NONE incremental 1 | 3
            automatic_index           |          | off                | 'maybe'
            busy_timeout              |          | 5000 0             | '5s'
            cache_size                |          | -64000 2000        | '64MB'
            cache_spill               |          | off 500            | never
            case_sensitive_like       |          | off                | on 1
            cell_size_check           |          | on                 | maybe
            checkpoint_fullfsync      |          | on                 | maybe
            count_changes             |          | false              | true
            default_cache_size        |          | 2000               | big
            empty_result_callbacks    |          | on                 | maybe
            encoding                  |          | 'UTF-8' utf8       | 'UTF-16'
            foreign_key               |          |                    | on
            foreign_keys              | on 1 yes | off 0              | enabled -1
            full_column_names         |          | off                | on
            fullfsync                 |          | on                 | maybe
            hard_heap_limit           |          | 0                  | 1000000
            ignore_check_constraints  |          | off                | on
            journal_mode              |          | WAL delete 'off'   | wall
            journal_size_limit        |          | -1 67108864        | '64M'
            key                       |          |                    | 'secret'
            legacy_alter_table        | on       | off                | maybe
            legacy_file_format        |          | off                | maybe
            locking_mode              |          | normal EXCLUSIVE   | shared
            max_page_count            |          |                    | 1000
            mmap_size                 |          | 30000000000        | '1GB'
            page_size                 |          | 8192               | '8k'
            read_uncommitted          |          | true               | maybe
            recursive_triggers        | true     | false              | maybe
            reverse_unordered_selects |          | off                | on
            schema_version            |          |                    | 7
            secure_delete             |          | off 0              | on fast 1 2
            short_column_names        |          | on                 | off
            soft_heap_limit           |          | 1000000            | none
            synchronous               |          | NORMAL off 2 extra | fast
            temp_store                |          | memory 2           | ram
            temp_store_directory      |          |                    | '/tmp'
            threads                   |          | 4                  | all
            trusted_schema            |          | on                 | off
            wal_autocheckpoint        |          | 1000               | often
            writable_schema           |          | off reset          | on
            """;

    /** The names that are no pragmas, or that only a statement can honour. */
    private static final String PROPERTIES = """
            application_id            |           |             | 7
            cache                     |           | shared      | big
            date_class                | TEXT real | integer     | DATE
            date_precision            | seconds   | MILLISECONDS | micros
            date_revision             | 1         | 0           | -1
            date_string_format        | yyyy      |             | bbbb
            defer_foreign_keys        |           | false       | true
            empty_result_callback     |           | true        | maybe
            enable_load_extension     |           | false       | true
            fullsync                  |           | true        | maybe
            hexkey_mode               |           | NONE        | aes
            immutable                 |           |             | 1
            incremental_vacuum        |           | 10          | all
            jdbc.explicit_readonly    | true      | false       | maybe
            jdbc.get_generated_keys   |           | false       | maybe
            limit_worker_threads      |           | 2           | all
            mode                      |           | rwc         | ro rw memory
            open_mode                 |           | 6 70        | 1 2 134 rw
            password                  |           |             | secret
            query_only                |           | false       | true
            shared_cache              |           | true        | maybe
            transaction_mode          |           | IMMEDIATE   | lazy
            user                      |           | sa          |
            user_version              |           |             | 7
            """;

    /** The pragmas that report or act, and so are no settings. */
    private static final String OTHERS = "collation_list compile_options data_version database_list foreign_key_check"
            + " foreign_key_list freelist_count function_list index_info index_list index_xinfo integrity_check"
            + " module_list optimize page_count pragma_list quick_check shrink_memory table_info table_list table_xinfo"
            + " wal_checkpoint";

    private static final DatabaseOptions PLAIN = DatabaseOptions.DEFAULT.withForeignKeys(false);

    record Line(String name, List<String> honoured, List<String> harmless, List<String> rejected) {
        static Line of(String text) {
            String[] cells = text.split("\\|", -1);
            return new Line(cells[0].strip(), wordsOf(cells[1]), wordsOf(cells[2]), wordsOf(cells[3]));
        }
    }

    private static List<String> wordsOf(String text) {
        return text.isBlank() ? List.of() : List.of(text.strip().split(" +", -1));
    }

    static Stream<Line> pragmas() {
        return PRAGMAS.lines().map(Line::of);
    }

    static Stream<Line> properties() {
        return (PRAGMAS + PROPERTIES).lines().map(Line::of);
    }

    private static DatabaseOptions inUrl(String name, String value) {
        return SqlFunctions.optionsOf(Sqlite.schema("").propertiesOf("jdbc:sqlite:old.db?" + name + "=" + value));
    }

    private static DatabaseOptions inProperties(String name, String value) {
        Properties properties = new Properties();
        properties.putAll(Map.of(name, value));
        return SqlFunctions.optionsOf(Sqlite.schema("").properties(properties));
    }

    @ParameterizedTest
    @MethodSource("properties")
    void propertyIsHonouredHarmlessOrRejectedWithItsName(Line line) {
        for (String value : line.honoured) {
            assertThat(inUrl(line.name, value)).isNotEqualTo(PLAIN).isEqualTo(inProperties(line.name, value));
        }
        for (String value : line.harmless) {
            assertThat(inUrl(line.name, value)).isEqualTo(PLAIN).isEqualTo(inProperties(line.name, value));
        }
        for (String value : line.rejected) {
            assertThatThrownBy(() -> inUrl(line.name, value)).hasMessageStartingWith("The property " + line.name);
            assertThatThrownBy(() -> inProperties(line.name, value)).hasMessageContaining(line.name);
        }
    }

    @ParameterizedTest
    @MethodSource("pragmas")
    void statementAcceptsTheSameValuesAsTheProperty(Line line) {
        for (String form : List.of("PRAGMA NAME = VALUE", "pragma main.\"NAME\"(VALUE);")) {
            String sql = form.replace("NAME", line.name);
            Stream.concat(line.honoured.stream(), line.harmless.stream())
                    .forEach(value ->
                            assertThat(objectionTo(sql.replace("VALUE", value))).isNull());
            line.rejected.forEach(value ->
                    assertThat(objectionTo(sql.replace("VALUE", value))).startsWith("PRAGMA " + line.name));
        }
    }

    private static String objectionTo(String sql) {
        return SqlClassifier.classify(sql).objection();
    }

    @Test
    void storedPragmaOfAnotherSchemaIsRejected() {
        assertThat(objectionTo("PRAGMA temp.user_version = 1")).contains("user_version is not supported");
    }

    @Test
    void everyPropertyOfTheDriverIsListedOrARejectedLimit() {
        List<String> listed = properties().map(Line::name).toList();

        assertThat(Arrays.stream(SQLiteConfig.Pragma.values())
                        .map(pragma -> pragma.pragmaName)
                        .filter(name -> !listed.contains(name)))
                .allSatisfy(name ->
                        assertThatThrownBy(() -> inUrl(name, "100")).hasMessageContaining("SQLite's own limits"));
    }

    @Test
    void everyPragmaOfSqliteIsListed() throws SQLException {
        List<String> listed = Stream.concat(properties().map(Line::name), wordsOf(OTHERS).stream())
                .toList();

        try (Connection plain = DriverManager.getConnection("jdbc:sqlite::memory:")) {
            assertThat(wordsOf(rows(plain, "PRAGMA pragma_list"))).isSubsetOf(listed);
        }
    }
}
