package dev.pando.sqlite.internal.transactional;

import dev.pando.sqlite.Sqlite;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import java.sql.SQLException;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.sqlite.Function;

/** Functions of an application, for tests. */
final class SqlFunctions {
    private SqlFunctions() {}

    /** Returns a factory of a function with one argument of text. */
    static Supplier<Function> ofText(UnaryOperator<String> body) {
        return () -> new Function() {
            @Override
            protected void xFunc() throws SQLException {
                result(body.apply(args() == 0 ? "" : value_text(0)));
            }
        };
    }

    static DatabaseOptions optionsOf(Sqlite database) {
        return ((RecordedStore.Provider) database.provider()).options();
    }
}
