package dev.pando.sqlite.internal.transactional;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.jdbc.Connections;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import dev.pando.sqlite.internal.jdbc.TrackingConnection;
import dev.pando.sqlite.internal.transactional.engine.SqlClassifier;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringWriter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares everything that a buffered result returns or throws with the plain driver's streamed result. */
@Tag("extended")
final class BufferedResultsTest {
    /** Separated by semicolons, and stored in a column of each type. */
    private static final String VALUES = """
            NULL; 0; -1; 2147483647; 2147483648; -9223372036854775808; 9007199254740993; 10.0; 10.75; -0.0; 1e15;
            123456789012345678.0; 0.1 + 0.2; 5e-324; 9e999; 2460000.5; ''; '12 apples'; '1.50'; '2001-02-03 04:05:06.789';
            'a' || char(0) || 'b'; char(0); char(233, 20013, 128512); char(65533); char(55296); x''; x'00'; x'3132';
            x'89ff'; CAST(x'89504e47ffd80102' AS TEXT); CAST(x'37c3' AS TEXT); CAST(x'00d8ff00' AS TEXT)""";

    private static final List<String> TYPES = List.of(
            "",
            "NOT NULL ON CONFLICT REPLACE DEFAULT 7",
            "int",
            "BIGINT",
            "BOOLEAN",
            "REAL",
            "NUMERIC",
            "DECIMAL (10, 2)",
            "TEXT",
            "VARCHAR(20)",
            "\"VARCHAR(MAX)\"",
            "DATETIME",
            "BLOB");

    private static final String COLUMNS = "*, c0 AS \"a\"\"b\", c1 AS c0, +c5, c0 || '', cast(c0 as decimal(5,1))";

    private static final List<Class<?>> CONVERSIONS =
            List.of(byte[].class, String.class, Long.class, Double.class, BigDecimal.class, LocalDateTime.class);

    private static final List<Method> GETTERS = methodsOfOneColumn(ResultSet.class).stream()
            .filter(method -> method.getName().startsWith("get"))
            .toList();
    private static final List<Method> DESCRIPTIONS = methodsOfOneColumn(ResultSetMetaData.class);

    private static List<Method> methodsOfOneColumn(Class<?> type) {
        return Arrays.stream(type.getMethods())
                .filter(method -> Arrays.equals(method.getParameterTypes(), new Class<?>[] {int.class}))
                .sorted(Comparator.comparing(Method::getName))
                .toList();
    }

    private static String schema() {
        String columns = IntStream.range(0, TYPES.size())
                .mapToObj(i -> "c" + i + " " + TYPES.get(i))
                .collect(Collectors.joining(", "));
        return "CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, " + columns + ")";
    }

    private static String insert() {
        return Arrays.stream(VALUES.split(";", -1))
                .map(value -> "(NULL" + (", " + value).repeat(TYPES.size()) + ")")
                .collect(Collectors.joining(", ", "INSERT INTO t VALUES ", ""));
    }

    /** Buffers each {@code SELECT}, as the driver does after a transaction's first write. */
    private static final class Buffering implements Backend {
        @Override
        public List<String> split(String script) {
            return List.of(script);
        }

        @Override
        public <T> T read(Call<T> call) throws SQLException {
            return call.run();
        }

        @Override
        public Opened open(Compiled statement, List<Object> values, long maxRows) throws SQLException {
            return new Opened(null, statement.readAll(values, maxRows));
        }
    }

    private static void compareSelect(String encoding, String sql, int maxRows) throws Exception {
        try (TrackingConnection plain = new TrackingConnection(":memory:", new Properties())) {
            plain.createStatement().executeUpdate("PRAGMA encoding = '" + encoding + "';" + schema() + ";" + insert());
            StatementPool pool = new StatementPool(plain, SqlClassifier::classify, 10_000);
            for (Method getter : GETTERS) {
                List<String> buffered = HandlerScope.run(
                        new Connections(new Buffering(), pool), db -> observationsOf(db, sql, maxRows, getter));
                assertSame(buffered, observationsOf(plain, sql, maxRows, getter));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16le"})
    void everyGetterAndAllMetadataOfEveryValueEqualThePlainDrivers(String encoding) throws Exception {
        compareSelect(encoding, "SELECT " + COLUMNS + " FROM t", 0);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "0, 1", "1, 0", "1, 1", "2, 1", "2, 2", "2, 3"})
    void thePositionAtBothEndsEqualsThePlainDrivers(int rows, int maxRows) throws Exception {
        compareSelect("UTF-8", "SELECT id, c0, c8 FROM t WHERE id > 1 LIMIT " + rows, maxRows);
    }

    @Test
    void aHandlersReturningEqualsThePlainDrivers(@TempDir Path directory) throws Exception {
        String sql = insert() + " RETURNING " + COLUMNS;
        try (RecordedPair pair = new RecordedPair(directory, schema());
                Connection plain = DriverManager.getConnection("jdbc:sqlite::memory:")) {
            plain.createStatement().executeUpdate(schema());
            for (Method getter : GETTERS) {
                List<String> expected = observationsOf(plain, sql, 0, getter);
                pair.evaluate(db -> assertSame(observationsOf(db, sql, 0, getter), expected));
            }
        }
    }

    private static void assertSame(List<String> actual, List<String> expected) {
        assertThat(actual).hasSameSizeAs(expected);
        for (int i = 0; i < expected.size(); i++) {
            assertThat(actual.get(i)).isEqualTo(expected.get(i));
        }
    }

    /**
     * Runs a statement, and describes each position of its result and what a getter returns there. A getter may convert
     * a value inside SQLite, so each run tries only one.
     */
    private static List<String> observationsOf(Connection db, String sql, int maxRows, Method getter) throws Exception {
        List<String> observations = new ArrayList<>();
        try (Statement statement = db.createStatement()) {
            statement.setMaxRows(maxRows);
            ResultSet result = statement.executeQuery(sql);
            result.setFetchSize(1);
            observations.add(positionOf(result));
            int callsLeftAfterTheEnd = 2;
            while (callsLeftAfterTheEnd > 0) {
                boolean hasRow = result.next();
                callsLeftAfterTheEnd -= hasRow ? 0 : 1;
                observations.add(hasRow + " " + positionOf(result) + " " + outcomeOf(result::wasNull));
                for (int i = 0; i <= result.getMetaData().getColumnCount() + 1; i++) {
                    observations.add("row " + result.getRow() + ", column " + i + ": " + valueOf(result, i, getter));
                }
            }
        }
        return observations;
    }

    private static String positionOf(ResultSet result) throws SQLException {
        return List.of(
                        result.getRow(),
                        result.isBeforeFirst(),
                        result.isFirst(),
                        result.isAfterLast(),
                        result.getFetchSize())
                .toString();
    }

    private static String valueOf(ResultSet result, int column, Method getter) throws SQLException {
        List<String> parts = new ArrayList<>();
        parts.add(getter.getName() + " " + outcomeOf(() -> getter.invoke(result, column)));
        parts.add(outcomeOf(result::wasNull));
        if (getter.getName().equals("getObject")) {
            ResultSetMetaData metadata = result.getMetaData();
            DESCRIPTIONS.forEach(
                    method -> parts.add(method.getName() + " " + outcomeOf(() -> method.invoke(metadata, column))));
        } else if (getter.getName().equals("getBytes")) {
            CONVERSIONS.forEach(type -> parts.add(outcomeOf(() -> result.getObject(column, type))));
        }
        return String.join(", ", parts);
    }

    private static String outcomeOf(Callable<Object> call) {
        try {
            return textOf(call.call());
        } catch (InvocationTargetException e) {
            return e.getCause().toString();
        } catch (Exception e) {
            return e.toString();
        }
    }

    private static String textOf(Object value) throws Exception {
        if (value instanceof InputStream stream) {
            return textOf(stream.readAllBytes());
        }
        if (value instanceof Clob clob) {
            return textOf(clob.getCharacterStream());
        }
        if (value instanceof Reader reader) {
            StringWriter text = new StringWriter();
            reader.transferTo(text);
            return text.toString();
        }
        if (value instanceof byte[] bytes) {
            return "bytes " + HexFormat.of().formatHex(bytes);
        }
        return value == null ? "null" : value.getClass().getSimpleName() + " " + value;
    }
}
