package dev.pando.jdbc.internal.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Raft;
import dev.pando.RaftOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.SQLiteConfig;

final class DriverUrlTest {
    private static DriverUrl parse(String rest, Properties properties) {
        return DriverUrl.parse(DriverUrl.PREFIX + rest, properties);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            data?journal_mode=WAL?import=old.db      | journal_mode has a second question mark
            data?user=sa?peers=a,b                   | user has a second question mark
            data?user=sa;import=old.db               | user has a second question mark or another wrong separator
            data?import=old.db,found=true            | import has a second question mark or another wrong separator
            data?user=sa import=old.db               | user has a second question mark or another wrong separator
            data??import=old.db                      | ?import has a second question mark
            data?user=sa&amp;import=old.db           | amp;import has a second question mark or another
            data?journal_mode=WALimport=old.db       | journal_mode must be one of
            data;import=old.db                       | directory contains ';import='
            data&jdbc.explicit_readonly=true         | directory contains '&jdbc.explicit_readonly='
            data,import=old.db                       | directory contains ',import='
            data/peers=a                             | directory contains '/peers='
            data&found                               | directory contains '&found'
            ${DATA_DIR}                              | placeholder ${DATA_DIR}
            data?import=${OLD}                       | placeholder ${OLD}
            ~/data                                   | only a shell expands
            data?import=a.db&import=b.db             | import is given twice
            data?foreign_keys=on&FOREIGN_KEYS=off    | foreign_keys is given twice
            data?found=                              | found is empty
            data?insecure=&lease=5s                  | insecure is empty
            data?busy_timeout=soon                   | busy_timeout
            data?lease=30                            | lease needs a unit
            data?statement-timeout=30                | statement-timeout needs a unit
            data?election-timeout=500                | election-timeout needs a unit
            data?join-timeout=60                     | join-timeout needs a unit
            data?mode=memory                         | mode is not supported
            data?mode=memory&cache=shared            | jdbc:pando:file:test?mode=memory&cache=shared
            jdbc:sqlite:app.db                       | Write jdbc:pando:./data?import=app.db to start
            jdbc:pando:./other                       | Write jdbc:pando:./other.
            jdbc:sqlite::memory:                     | write jdbc:pando::memory:
            jdbc:postgresql://localhost/app          | as in jdbc:pando:./data
            tcp://localhost                          | as in jdbc:pando:./data
            localhost:10240                          | jdbc:pando:./data?listen=localhost:10240&found=true
            [::1]:10240/app                          | jdbc:pando:./data?listen=[::1]:10240&found=true
            host1:10240,host2:10240                  | jdbc:pando:./data?peers=host1:10240,host2:10240
            file:///srv/app.db?cache=shared          | jdbc:pando:./data?import=/srv/app.db to start
            file:                                    | Write jdbc:pando:./data.
            ?foreign_keys=on                         | as in jdbc:pando:./data
            :memory                                  | write jdbc:pando::memory:
            memory:                                  | write jdbc:pando::memory:
            mem:test                                 | write jdbc:pando::memory:
            :memory:?cache=shared                    | Write jdbc:pando:file::memory:?cache=shared
            :memory:?peers=a,b&lease=1s              | Remove peers from
            file:a?mode=memory&import=old.db         | Remove import from
            data?secure_delete=on                    | secure_delete is not supported
            """)
    void mistakeIsRejectedByName(String rest, String message) {
        assertThatThrownBy(() -> parse(rest, new Properties())).hasMessageContaining(message);
    }

    @Test
    void timesAndSizesHaveTheSyntaxOfTheCli() {
        DriverUrl url = parse(
                "data?statement-timeout=1h&busy_timeout=1m30s&lease=1.5s&max-entry-size=1.5MiB&join-timeout=1d",
                new Properties());
        MemberOptions member = new MemberOptions(url.member());
        RaftOptions options = member.applyTo(Raft.options(), url.directory());

        assertThat(url.connection().statementTimeout()).isEqualTo(Duration.ofHours(1));
        assertThat(url.connection().busyTimeout()).isEqualTo(Duration.ofSeconds(90));
        assertThat(member.lease()).isEqualTo(Duration.ofMillis(1_500));
        assertThat(options.maxEntryBytes()).isEqualTo(1_536 << 10);
        assertThat(options.joinTimeout()).isEqualTo(Duration.ofDays(1));
    }

    @Test
    void propertyMustNotContradictTheUrl() {
        Properties properties = new SQLiteConfig().toProperties();

        assertThatThrownBy(() -> parse("data?date_class=TEXT", properties))
                .hasMessageContaining("date_class is given twice, as 'TEXT' and as 'INTEGER'");
    }

    @Test
    void ordinarySettingsAreAccepted() {
        SQLiteConfig config = new SQLiteConfig();
        config.enforceForeignKeys(true);
        config.setBusyTimeout(5000);
        config.setJournalMode(SQLiteConfig.JournalMode.WAL);
        Properties properties = config.toProperties();
        properties.putAll(Map.of("user", "", "password", ""));

        DriverUrl url = parse(
                "/mnt/env=prod/my data?journal_mode=wal&synchronous=NORMAL&foreign_keys=on&busy_timeout=5000&found"
                        + "&cache_size=-64000&temp_store=2&mmap_size=30000000000&listen=[::1]:10240&",
                properties);

        assertThat(url.directory()).isEqualTo(Path.of("/mnt/env=prod/my data").toAbsolutePath());
        assertThat(url.member()).isEqualTo(Map.of("found", "true", "listen", "[::1]:10240"));
        assertThat(url.connection().busyTimeout()).isEqualTo(Duration.ofSeconds(5));
        assertThat(url.database().enforcesForeignKeys()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"app.db", "C:/data", "./localhost:10240", "/mnt/a:1", "memory", "2030-01-01T10:00:00"})
    void unusualDirectoryIsAccepted(String path) {
        assertThat(parse(path, new Properties()).directory())
                .isEqualTo(Path.of(path).toAbsolutePath().normalize());
    }

    @Test
    void statedDefaultsShareAMemberWithOmittedOnes() {
        DriverUrl stated = parse("data", new SQLiteConfig().toProperties());

        assertThat(stated.differencesFrom(parse("data", new Properties()), Raft.options()))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            lease=5s                         | lease=5000ms                   |
            lease=5s&found=false&priority=0  | insecure=FALSE                 |
            election-timeout=1s              | max-entry-size=1024KiB         |
            found=TRUE&listen=LocalHost:1    | found&listen=localhost:1       |
            peers=a,b:10240                  | peers=B, a:10240               |
            tls-dir=tls                      | tls-dir=./other/../tls/        |
            lease=6s                         | found=true                     | found lease
            peers=a,b                        | peers=a,c                      | peers
            tls-dir=tls                      | tls-dir=TLS                    | tls-dir
            date_class=text                  | lease=5s                       | date_class or another date setting
            """)
    void membersOptionsAreComparedByMeaning(String first, String second, String differences) {
        DriverUrl running = parse("data?" + first, new Properties());
        DriverUrl later = parse("data?" + second, new Properties());

        assertThat(String.join(" ", running.differencesFrom(later, Raft.options())))
                .isEqualTo(differences == null ? "" : differences);
    }

    @Test
    void omittedOptionHasTheValueWithWhichTheApplicationStartedTheMember() {
        RaftOptions own = Raft.options().electionTimeout(Duration.ofSeconds(2));
        DriverUrl bare = parse("data", new Properties());

        assertThat(bare.differencesFrom(parse("data?election-timeout=2s", new Properties()), own))
                .isEmpty();
        assertThat(bare.differencesFrom(parse("data?election-timeout=1s", new Properties()), own))
                .containsExactly("election-timeout");
    }

    @ParameterizedTest
    @CsvSource({
        "lease, 5s, 5000ms",
        "busy_timeout, 3s, 3000",
        "foreign_keys, 1, true",
        "synchronous, 1, NORMAL",
        "transaction_mode, immediate, IMMEDIATE",
        "date_precision, seconds, SECONDS",
        "import, old.db, ./old.db"
    })
    void propertyMayRepeatTheUrlInAnotherSpelling(String name, String inUrl, String inProperty) {
        Properties properties = new Properties();
        properties.setProperty(name, inProperty);

        assertThatCode(() -> parse("data?" + name + "=" + inUrl, properties)).doesNotThrowAnyException();
    }
}
