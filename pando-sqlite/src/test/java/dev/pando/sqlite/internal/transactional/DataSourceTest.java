package dev.pando.sqlite.internal.transactional;

import static dev.pando.sqlite.TestStore.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.sqlite.Sqlite;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

final class DataSourceTest extends RecordedFixture {
    private static final DataSource SOURCE = Sqlite.dataSource();

    private static String run(String... statements) throws SQLException {
        try (Connection connection = SOURCE.getConnection()) {
            return rows(connection, statements);
        }
    }

    @Test
    void connectionInAHandlerSharesItsTransaction() throws Exception {
        pair.evaluate(db -> {
            rows(db, insert(1));
            run(insert("(SELECT max(v) + 1 FROM t)"));
        });
        assertThatThrownBy(() -> pair.evaluate(db -> {
                    run("BEGIN", insert(3), "COMMIT");
                    throw new IllegalStateException("after the commit");
                }))
                .hasMessage("after the commit");

        assertThat(pair.replicated(VALUES)).isEqualTo("1 2");
    }

    @Test
    void connectionInAQueryReadsButCannotWrite() throws Exception {
        pair.evaluate(insert(1));
        pair.replicate();

        assertThat(RecordedPair.<String>read(pair.leader, db -> run(VALUES))).isEqualTo("1");
        assertThatThrownBy(() -> RecordedPair.read(pair.leader, db -> run(insert(2))))
                .isInstanceOf(SQLException.class);
        assertThat(pair.replicated(VALUES)).isEqualTo("1");
    }

    @Test
    void connectionOutsideAHandlerDescribesTheDriverAndRejectsSql() throws Exception {
        try (Connection outside = SOURCE.getConnection("user", "password")) {
            outside.setReadOnly(true);
            outside.setAutoCommit(false);
            outside.commit();

            assertThat(outside.getMetaData().getDatabaseProductName()).isEqualTo("SQLite");
            assertThat(outside.isValid(0)).isTrue();
            assertThat(outside.unwrap(Connection.class)).isEqualTo(outside);
            fails(outside, "SELECT 1", "outside the handlers");
            assertThatThrownBy(() -> outside.prepareStatement(VALUES)).hasMessageContaining("outside the handlers");
        }
    }

    @Test
    void threadThatAHandlerStartsCannotRunSql() throws Exception {
        pair.evaluate(db -> CompletableFuture.runAsync(
                        () -> assertThatThrownBy(() -> run(insert(1))).hasMessageContaining("outside the handlers"))
                .get());

        assertThat(pair.replicated(VALUES)).isEmpty();
    }

    @Test
    void metadataOutsideAHandlerLeadsToNoOtherConnection() throws Exception {
        try (Connection db = Sqlite.dataSource().getConnection()) {
            DatabaseMetaData metadata = db.getMetaData();
            ResultSet tables = metadata.getTables(null, null, "%", null);

            assertThat(metadata.getConnection()).isSameAs(db);
            assertThat(tables.getStatement()).isNull();
            assertThat(tables.getMetaData()).isNotInstanceOf(ResultSet.class);
            assertThat(metadata.isWrapperFor(org.sqlite.core.CoreDatabaseMetaData.class))
                    .isFalse();
        }
    }
}
