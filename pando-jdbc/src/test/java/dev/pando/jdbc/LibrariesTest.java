package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.jooq.impl.DSL.field;
import static org.jooq.impl.DSL.table;

import com.zaxxer.hikari.HikariDataSource;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Future;
import liquibase.Liquibase;
import liquibase.database.jvm.JdbcConnection;
import liquibase.resource.ClassLoaderResourceAccessor;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Options;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.apache.ibatis.transaction.jdbc.JdbcTransactionFactory;
import org.flywaydb.core.Flyway;
import org.jooq.DSLContext;
import org.jooq.SQLDialect;
import org.jooq.impl.DSL;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.JdbcTemplate;

/** Uses SQL libraries with nothing but Pando's URL or data source. */
@Tag("real-clock")
@Tag("slow")
final class LibrariesTest {
    private PandoDataSource source;

    interface Notes {
        @Insert("INSERT INTO notes (text) VALUES (#{text})")
        @Options(useGeneratedKeys = true, keyProperty = "id")
        void add(Map<String, Object> note);

        @Select("SELECT text FROM notes WHERE id = #{id}")
        String textOf(int id);
    }

    @BeforeEach
    void open(@TempDir Path dir) {
        source = new PandoDataSource("jdbc:pando:" + dir);
    }

    @AfterEach
    void close() {
        source.close();
    }

    private String run(String sql) throws SQLException {
        try (Connection db = source.getConnection()) {
            return rows(db, sql);
        }
    }

    @Test
    void flywayMigratesFromAUrl() throws SQLException {
        Flyway flyway = Flyway.configure()
                .dataSource(source.getUrl(), null, null)
                .locations("db/first", "db/second")
                .load();

        assertThat(flyway.migrate().migrationsExecuted).isEqualTo(2);
        assertThat(flyway.migrate().migrationsExecuted).isZero();
        assertThat(run("SELECT cents FROM account")).isEqualTo("101 101");
    }

    @Test
    void flywayOnAllMembersAtOnceRunsEachMigrationOnce(@TempDir Path dir) throws Exception {
        try (ThreeMembers cluster = new ThreeMembers(dir, "5s");
                Connection db = cluster.connect(0)) {
            assertThat(migrateAtOnce(cluster.urls, "db/first")).isEqualTo(1);
            assertThat(migrateAtOnce(cluster.urls, "db/first", "db/second")).isEqualTo(1);
            assertThat(migrateAtOnce(cluster.urls, "db/first", "db/second", "db/rebuild"))
                    .isEqualTo(1);

            assertThat(rows(db, "SELECT cents FROM account")).isEqualTo("202 202");
        }
    }

    /** Returns the number of migrations that have run. */
    private static int migrateAtOnce(List<String> urls, String... locations) throws Exception {
        CyclicBarrier together = new CyclicBarrier(urls.size());
        List<Future<Integer>> starts = new ArrayList<>();
        for (String url : urls) {
            Flyway flyway = Flyway.configure()
                    .dataSource(new PandoDataSource(url))
                    .locations(locations)
                    .load();
            starts.add(Sql.elsewhere(() -> {
                together.await();
                return flyway.migrate().migrationsExecuted;
            }));
        }
        int executed = 0;
        for (Future<Integer> start : starts) {
            executed += start.get();
        }
        return executed;
    }

    @Test
    void springTranslatesErrorsBehindAPool() throws SQLException {
        run("CREATE TABLE t (id INTEGER PRIMARY KEY, v UNIQUE)");
        run("INSERT INTO t VALUES (1, 10), (2, 20)");
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(source.getUrl());
            JdbcTemplate jdbc = new JdbcTemplate(pool);

            assertThat(jdbc.queryForObject("SELECT v FROM t WHERE id = ?", Integer.class, 2))
                    .isEqualTo(20);
            assertThatThrownBy(() -> jdbc.update("INSERT INTO t (v) VALUES (?)", 10))
                    .isInstanceOf(DuplicateKeyException.class);
            assertThatThrownBy(() -> jdbc.update("DELETE FROM missing")).isInstanceOf(BadSqlGrammarException.class);
        }
    }

    @Test
    void liquibaseRunsEachChangeOnce() throws Exception {
        for (int start = 0; start < 2; start++) {
            JdbcConnection connection = new JdbcConnection(source.getConnection());
            try (Liquibase liquibase =
                    new Liquibase("changelog/notes.sql", new ClassLoaderResourceAccessor(), connection)) {
                assertThat(liquibase.getDatabase().getShortName()).isEqualTo("sqlite");
                liquibase.update();
            }
        }

        assertThat(run("SELECT text FROM notes")).isEqualTo("first");
    }

    @Test
    void jooqRecognizesSqliteAndNestsTransactions() throws SQLException {
        run("CREATE TABLE notes (text)");
        try (Connection db = source.getConnection()) {
            DSLContext sql = DSL.using(db);
            assertThat(sql.family()).isEqualTo(SQLDialect.SQLITE);

            sql.transaction(outer -> outer.dsl()
                    .transaction(inner -> inner.dsl()
                            .insertInto(table("notes"), field("text"))
                            .values("nested")
                            .execute()));
        }

        assertThat(run("SELECT text FROM notes")).isEqualTo("nested");
    }

    @Test
    void myBatisReceivesGeneratedKeys() throws SQLException {
        run("CREATE TABLE notes (id INTEGER PRIMARY KEY, text)");
        Configuration configuration = new Configuration(new Environment("test", new JdbcTransactionFactory(), source));
        configuration.addMapper(Notes.class);
        Map<String, Object> note = new HashMap<>(Map.of("text", "mapped"));

        try (SqlSession session =
                new SqlSessionFactoryBuilder().build(configuration).openSession()) {
            session.getMapper(Notes.class).add(note);
            session.commit();
            assertThat(session.getMapper(Notes.class).textOf(1)).isEqualTo("mapped");
        }
        assertThat(note.get("id")).hasToString("1");
    }
}
