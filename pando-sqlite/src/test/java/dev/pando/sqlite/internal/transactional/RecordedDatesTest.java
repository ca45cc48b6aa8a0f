package dev.pando.sqlite.internal.transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.sqlite.Sqlite;
import dev.pando.sqlite.internal.changes.ChangesJson;
import dev.pando.sqlite.internal.changes.DateSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.TimeZone;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that members cannot store dates in different formats. The leader records its date properties, such as {@code
 * date_class}. A member with other properties reports an <i>objection</i> and runs no application code, unless it has a
 * higher {@code date_revision}.
 */
@Tag("extended")
final class RecordedDatesTest {
    private static final String MISMATCH = "with date_class=TEXT, but this process has date_class=INTEGER";

    @TempDir
    Path dir;

    private static Sqlite with(String parameters) {
        return Sqlite.schema("CREATE TABLE t (v)").propertiesOf("jdbc:sqlite:old.db?" + parameters);
    }

    private MigratingStore open(String name, Sqlite database) throws IOException {
        return new MigratingStore(dir.resolve(name), database);
    }

    /** Begins a batch as the leader. */
    private static MigratingStore lead(MigratingStore member) throws Exception {
        member.migrate().store.upkeep(Integer.MAX_VALUE, member.protocolLevel).forEach(member::apply);
        return member;
    }

    @Test
    void memberWithOtherPropertiesAppliesButRunsNoApplicationCode() throws Exception {
        try (MigratingStore leader = lead(open("a", with("date_class=TEXT")));
                MigratingStore other = open("b", with("").migration(1, "CREATE TABLE u (v)"))) {
            leader.command("INSERT INTO t VALUES (1)");
            leader.log.forEach(other::apply);

            assertThat(other.store.objection()).contains(MISMATCH);
            assertThat(other.store.upkeep(Integer.MAX_VALUE, /* protocolLevel= */ 7))
                    .isEmpty();
            assertThatThrownBy(() -> other.command("DELETE FROM t")).hasMessageContaining(MISMATCH);
            assertThatThrownBy(() -> other.query("SELECT * FROM t")).hasMessageContaining(MISMATCH);
            assertThatThrownBy(other::step).hasMessageContaining(MISMATCH);
        }
        try (MigratingStore corrected = open("b", with("date_class=text"))) {
            assertThat(corrected.query("SELECT v FROM t")).isEqualTo("1");
        }
    }

    @Test
    void recordSurvivesARestartUntilAHigherRevisionReplacesIt() throws Exception {
        lead(open("a", with("date_class=TEXT"))).close();
        try (MigratingStore unrevised = open("a", with(""))) {
            assertThat(unrevised.store.objection()).contains(MISMATCH, "date_revision=1");
        }
        try (MigratingStore revised = open("a", with("date_revision=1").migration(1, "UPDATE t SET v = 0"))) {
            assertThat(revised.store.objection()).isNull();
            assertThat(lead(revised).store.upkeep(Integer.MAX_VALUE, /* protocolLevel= */ 7))
                    .isEmpty();
        }
        try (MigratingStore former = open("a", with("date_class=TEXT"))) {
            assertThat(former.store.objection()).contains("with date_class=INTEGER", "date_revision=2");
        }
    }

    @Test
    void textDatesNeedTheSameTimeZoneUnderAnyOfItsNames() throws Exception {
        TimeZone original = TimeZone.getDefault();
        try {
            TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
            lead(open("text", with("date_class=TEXT"))).close();
            lead(open("numbers", with(""))).close();

            assertThat(objectionIn("Etc/UTC", "text", "date_class=TEXT")).isNull();
            assertThat(objectionIn("Asia/Tokyo", "numbers", "")).isNull();
            assertThat(objectionIn("Asia/Tokyo", "text", "date_class=TEXT"))
                    .contains("with -Duser.timezone=UTC, but this process has -Duser.timezone=Asia/Tokyo.");
        } finally {
            TimeZone.setDefault(original);
        }
    }

    private String objectionIn(String zone, String member, String parameters) throws IOException {
        TimeZone.setDefault(TimeZone.getTimeZone(zone));
        try (MigratingStore reopened = open(member, with(parameters))) {
            return reopened.store.objection();
        }
    }

    @Test
    void level6HasNoRecord() throws Exception {
        try (MigratingStore leader = open("a", with("date_class=TEXT")).migrate()) {
            assertThat(leader.store.upkeep(Integer.MAX_VALUE, /* protocolLevel= */ 6))
                    .isEmpty();
        }
    }

    @Test
    void formatIsStable() {
        byte[] encoded = HexFormat.of().parseHex("0600000002544558540a5345434f4e44530a5554430a79797979");

        assertThat(new DateSettings("TEXT", "SECONDS", "yyyy", "UTC", 2).encode())
                .isEqualTo(encoded);
        assertThat(ChangesJson.describe(encoded))
                .hasToString("[{\"date_revision\":2,\"-Duser.timezone\":\"UTC\",\"date_class\":\"TEXT\","
                        + "\"date_precision\":\"SECONDS\","
                        + "\"date_string_format\":\"yyyy\"}]");
    }
}
