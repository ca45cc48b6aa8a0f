package dev.pando.libraries;

import static com.j256.ormlite.misc.TransactionManager.callInTransaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.j256.ormlite.dao.Dao;
import com.j256.ormlite.dao.DaoManager;
import com.j256.ormlite.field.DatabaseField;
import com.j256.ormlite.jdbc.JdbcConnectionSource;
import com.j256.ormlite.table.DatabaseTable;
import com.j256.ormlite.table.TableUtils;
import dev.pando.jdbc.PandoDataSource;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Properties;
import kotlin.Unit;
import org.jetbrains.exposed.v1.core.Column;
import org.jetbrains.exposed.v1.core.Table;
import org.jetbrains.exposed.v1.core.vendors.SQLiteDialect;
import org.jetbrains.exposed.v1.jdbc.Database;
import org.jetbrains.exposed.v1.jdbc.ExposedConnectionImpl;
import org.jetbrains.exposed.v1.jdbc.QueriesKt;
import org.jetbrains.exposed.v1.jdbc.SchemaUtils;
import org.jetbrains.exposed.v1.jdbc.transactions.TransactionManager;
import org.jetbrains.exposed.v1.jdbc.transactions.TransactionsKt;
import org.jobrunr.jobs.Job;
import org.jobrunr.jobs.JobDetails;
import org.jobrunr.jobs.mappers.JobMapper;
import org.jobrunr.jobs.states.StateName;
import org.jobrunr.storage.StorageProvider;
import org.jobrunr.storage.sql.common.SqlStorageProviderFactory;
import org.jobrunr.utils.mapper.jackson.JacksonJsonMapper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.JDBC;

/** Tools that choose their dialect from a URL recognize the JDBC driver as SQLite, and never open a plain file. */
@Tag("real-clock")
@Tag("slow")
final class DriverToolsTest {
    private static final String FOR_EXPOSED = "jdbc:sqlite-pando:";
    private static final String FOR_ORMLITE = "jdbc:sqlite:file://pando:";

    @TempDir
    Path dir;

    private Path data;
    private PandoDataSource source;

    @DatabaseTable(tableName = "notes")
    static final class Note {
        @DatabaseField(generatedId = true)
        int id;

        @DatabaseField
        String text = "milk";
    }

    @BeforeEach
    void open() {
        data = dir.resolve("data");
        source = new PandoDataSource("jdbc:pando:" + data);
    }

    @AfterEach
    void close() {
        source.close();
    }

    private int count(String table) throws SQLException {
        try (Connection db = source.getConnection();
                Statement sql = db.createStatement();
                ResultSet count = sql.executeQuery("SELECT count(*) FROM " + table)) {
            count.next();
            return count.getInt(1);
        }
    }

    @Test
    void jobRunrStoresJobsThroughADataSource() throws SQLException {
        try (StorageProvider storage = SqlStorageProviderFactory.using(source)) {
            storage.setJobMapper(new JobMapper(new JacksonJsonMapper()));

            Job job = storage.save(new Job(new JobDetails("java.lang.System", null, "gc", List.of())));

            assertThat(storage.getJobById(job.getId()).getState()).isEqualTo(StateName.ENQUEUED);
        }
        assertThat(count("jobrunr_jobs")).isEqualTo(1);
    }

    @Test
    void exposedWritesThroughADataSource() throws SQLException {
        assertExposedWrites(Database.Companion.connect(
                source, _ -> Unit.INSTANCE, null, new ExposedConnectionImpl(), DriverToolsTest::managerOf));
    }

    @Test
    void exposedWritesThroughAUrlWithTheDriverClassOfPlainSqlite() throws SQLException {
        assertExposedWrites(Database.Companion.connect(
                FOR_EXPOSED + data,
                JDBC.class.getName(),
                "",
                "",
                _ -> Unit.INSTANCE,
                null,
                new ExposedConnectionImpl(),
                DriverToolsTest::managerOf));
    }

    private static TransactionManager managerOf(Database database) {
        return new TransactionManager(database, null);
    }

    private void assertExposedWrites(Database database) throws SQLException {
        Table notes = new Table("notes");
        Column<Integer> id = notes.integer("id", null);

        TransactionsKt.transaction(database, null, null, _ -> {
            SchemaUtils.INSTANCE.create(new Table[] {notes}, false);
            return QueriesKt.insert(notes, (_, row) -> {
                row.set(id, 1);
                return Unit.INSTANCE;
            });
        });

        assertThat(database.getDialect()).isInstanceOf(SQLiteDialect.class);
        assertThat(count("notes")).isEqualTo(1);
    }

    @Test
    @SuppressWarnings("try") // ORMLite declares that close() throws Exception
    void ormLiteWritesThroughAUrl() throws Exception {
        try (JdbcConnectionSource connections = new JdbcConnectionSource(FOR_ORMLITE + data)) {
            Dao<Note, Integer> notes = DaoManager.createDao(connections, Note.class);
            TableUtils.createTable(connections, Note.class);
            Note note = new Note();

            callInTransaction(connections, () -> notes.create(note));

            assertThat(notes.queryForId(note.id).text).isEqualTo("milk");
        }
        assertThat(count("notes")).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc:pando:", "jdbc:pando:sqlite:", FOR_EXPOSED, FOR_ORMLITE})
    void reportedUrlReachesOnlyTheSameMember(String prefix) throws SQLException {
        String reported;
        try (Connection db = DriverManager.getConnection(prefix + data + "?foreign_keys=true")) {
            reported = db.getMetaData().getURL();
        }

        try (Connection again = DriverManager.getDriver(reported).connect(reported, new Properties());
                Statement sql = again.createStatement()) {
            sql.execute("CREATE TABLE notes (text)");
        }

        assertThat(reported).isEqualTo("jdbc:sqlite-pando:sqlite:" + data + "?foreign_keys=true");
        assertThat(new JDBC().acceptsURL(reported)).isFalse();
        assertThat(count("notes")).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "./data", "/data", "data?journal_mode=WAL", "data?mode=memory", ":memory:"})
    void plainDriverOpensNothingForTheUrlOfOrmLite(String rest) {
        assertThatThrownBy(() -> new JDBC().connect(FOR_ORMLITE + rest, new Properties()))
                .isInstanceOf(SQLException.class);
    }
}
