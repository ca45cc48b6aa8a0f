package dev.pando.jdbc.internal.connection;

import dev.pando.jdbc.internal.store.PrivateReader;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.sql.SqlText;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the temporary tables, indexes, views and triggers of one connection between its transactions, and finds the
 * statements that need them. They are on a {@link PrivateReader}, which exists only as long as one of them does. See
 * {@link TemporaryWork} for their use. One thread uses it at a time.
 */
final class TemporaryTables implements AutoCloseable {
    private final MemberDatabase database;
    private final CallLimits limits;
    private final BooleanSupplier shouldStop;

    private volatile @Nullable PrivateReader reader;

    /** The names of the objects on the reader, in upper case. */
    private Set<String> names = Set.of();

    private boolean hasTriggers;

    /** @param shouldStop called often while a statement runs */
    TemporaryTables(MemberDatabase database, CallLimits limits, BooleanSupplier shouldStop) {
        this.database = database;
        this.limits = limits;
        this.shouldStop = shouldStop;
    }

    boolean exist() {
        return !names.isEmpty();
    }

    /** Returns whether a statement may create or use a temporary object. A wrong true costs only time. */
    boolean areNeededBy(ParsedSql statement) {
        if (!exist()) {
            return statement.hasVerb("CREATE") && createsTemporary(tokensOf(statement));
        }
        if (statement.isWrite() && statement.hasVerb("PRAGMA")) {
            return false; // it sets a value in the database's header
        }
        boolean mayReachAny = (hasTriggers && statement.isWrite()) || statement.hasVerb("ALTER");
        List<String> tokens = tokensOf(statement);
        return mayReachAny || createsTemporary(tokens) || tokens.stream().anyMatch(this::mayNameOne);
    }

    private static List<String> tokensOf(ParsedSql statement) {
        return SqlText.statements(statement.text()).stream()
                .flatMap(List::stream)
                .map(token -> SqlText.nameOf(token.startsWith("'") ? token.replace('\'', '"') : token))
                .toList();
    }

    private static boolean createsTemporary(List<String> tokens) {
        boolean hasKeyword = tokens.size() > 1 && Set.of("TEMP", "TEMPORARY").contains(tokens.get(1));
        return hasKeyword || Collections.indexOfSubList(tokens, List.of("TEMP", ".")) >= 0;
    }

    /** A pragma's table can take a name as a parameter. */
    private boolean mayNameOne(String token) {
        return names.contains(token)
                || token.startsWith("SQLITE_TEMP_")
                || token.startsWith("PRAGMA_")
                || token.equals("TABLE_LIST");
    }

    /** Returns the reader, and opens it if there is none. */
    PrivateReader reader() throws SQLException {
        requireNotLost();
        PrivateReader current = reader;
        if (current == null || current.isClosed()) {
            current = newReader();
            reader = current;
        }
        return current;
    }

    PrivateReader newReader() throws SQLException {
        return database.openPrivateReader(shouldStop, limits);
    }

    boolean areLost() {
        PrivateReader current = reader;
        return exist() && (current == null || current.isClosed());
    }

    /** Closes the connection if its objects are gone, because its statements could find other tables of their names. */
    void requireNotLost() throws SQLException {
        if (areLost()) {
            SQLException error = Errors.lostTemporaryTables();
            limits.closeFor(error);
            throw error;
        }
    }

    /** Called by any thread. */
    void touch() {
        PrivateReader current = reader;
        if (current != null) {
            current.touch();
        }
    }

    /** Replaces all objects by those on another reader. */
    void replaceWith(PrivateReader next) {
        close();
        reader = next;
        refresh();
    }

    /** Reads the names again, after the schema may have changed. */
    void refresh() {
        PrivateReader current = reader;
        if (current == null) {
            return;
        }
        current.pool().clear();
        try {
            List<TemporarySchema.Definition> objects = new TemporarySchema(current.pool(), current).definitions();
            names = objects.stream().flatMap(TemporaryTables::namesOf).collect(Collectors.toSet());
            hasTriggers = objects.stream().anyMatch(TemporarySchema.Definition::isTrigger);
        } catch (SQLException e) {
            current.close();
            limits.closeFor(Errors.lostTemporaryTables());
        }
    }

    /** A table with {@code AUTOINCREMENT} brings a {@code sqlite_sequence}, which hides that of the database. */
    private static Stream<String> namesOf(TemporarySchema.Definition object) {
        Stream<String> own = partsOf(object.name());
        return object.hasAutoincrement() ? Stream.concat(own, Stream.of("SQLITE_SEQUENCE")) : own;
    }

    /** A name with doubled quotes consists of several tokens. */
    private static Stream<String> partsOf(String name) {
        String upper = name.toUpperCase(Locale.ROOT);
        return Stream.concat(Stream.of(upper), Stream.of(upper.split("[\"`']", -1)));
    }

    /** Called between transactions. */
    void closeIfEmpty() {
        if (!exist()) {
            close();
        }
    }

    @Override
    public void close() {
        PrivateReader closed = reader;
        reader = null;
        if (closed != null) {
            closed.close();
        }
    }
}
