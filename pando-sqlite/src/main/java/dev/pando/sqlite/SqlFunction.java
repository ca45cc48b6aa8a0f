package dev.pando.sqlite;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;
import org.sqlite.core.Codes;

/** An SQL function in Java, which converts its arguments and its result. */
abstract class SqlFunction extends Function {
    /** The time functions read a blob as text. */
    final @Nullable Object argument(int position) throws SQLException {
        return switch (value_type(position)) {
            case Codes.SQLITE_NULL -> null;
            case Codes.SQLITE_INTEGER -> Long.valueOf(value_long(position));
            case Codes.SQLITE_FLOAT -> Double.valueOf(value_double(position));
            default -> value_text(position);
        };
    }

    final void returnValue(@Nullable Object value) throws SQLException {
        if (value == null) {
            result();
        } else if (value instanceof Double real) {
            result(real.doubleValue());
        } else if (value instanceof byte[] bytes) {
            result(bytes);
        } else if (value instanceof Number integer) {
            result(integer.longValue());
        } else {
            result(value.toString());
        }
    }
}
