package dev.pando.jdbc.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.sqlite.internal.connection.Extensions;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import dev.pando.sqlite.internal.jdbc.TrackingConnection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;

/** Checks that a {@link Digest} tells apart results that differ only in their stored bytes or types. */
final class DigestTest {
    /** The first three texts all decode to U+FFFD, the replacement character, but have different bytes. */
    private static final List<String> VALUES = List.of(
            "CAST(x'fe' AS TEXT)", "CAST(x'ff' AS TEXT)", "char(65533)", "x'ff'", "1", "1.0", "'1'", "''", "NULL");

    private static final class Direct implements Backend {
        @Override
        public List<String> split(String script) {
            return List.of(script);
        }

        @Override
        public <T> T read(Call<T> call) throws SQLException {
            return call.run();
        }
    }

    private static List<String> digestsOfEachValue(boolean isStreamed) throws SQLException {
        List<String> digests = new ArrayList<>();
        try (TrackingConnection db = new TrackingConnection(":memory:", new Properties())) {
            StatementPool pool = new StatementPool(db, sql -> ParsedSql.of(ParsedSql.Kind.SELECT, sql, ""), 1_000);
            for (String value : VALUES) {
                String sql = "SELECT " + value + " AS v";
                digests.add(
                        isStreamed
                                ? new StreamedRead(sql, List.of(), 0, Extensions.NONE).run(pool, new Direct())
                                : digestOfBuffered(pool.take(sql)));
            }
        }
        return digests;
    }

    private static String digestOfBuffered(Compiled statement) throws SQLException {
        Digest digest = new Digest();
        digest.add(statement.readAll(List.of()));
        return digest.finish();
    }

    @Test
    void streamedResultsHaveTheSameDigestOnlyIfTheirBytesAndTypesAreEqual() throws SQLException {
        List<String> digests = digestsOfEachValue(/* isStreamed= */ true);

        assertThat(digests).doesNotHaveDuplicates().isEqualTo(digestsOfEachValue(/* isStreamed= */ true));
    }

    @Test
    void bufferedResultsHaveTheSameDigestOnlyIfTheirBytesAndTypesAreEqual() throws SQLException {
        List<String> digests = digestsOfEachValue(/* isStreamed= */ false);

        assertThat(digests).doesNotHaveDuplicates().isEqualTo(digestsOfEachValue(/* isStreamed= */ false));
    }
}
