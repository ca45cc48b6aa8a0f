package dev.pando.jdbc.internal.wire;

import dev.pando.storage.DiskFullException;
import java.io.IOException;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLNonTransientException;
import java.sql.SQLTransactionRollbackException;
import java.sql.SQLTransientConnectionException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * Encodes an error before its translation, with everything that the JDBC layer and the translation look at: its class,
 * codes and SQL causes. Stack traces and other causes stay on the member. Stateless.
 */
public final class ErrorCodec {
    private static final int MAX_CHAIN_LENGTH = 8;
    private static final String DISK_FULL = "53100";

    /** The class of an error. The position of a constant is its code on the wire. */
    private enum Type {
        PLAIN,
        SQLITE,
        ROLLBACK,
        TRANSIENT_CONNECTION,
        LASTING_CONNECTION,
        NOT_SUPPORTED,
        LASTING;

        static final List<Type> ALL = List.of(values());

        static Type of(SQLException error) {
            return switch (error) {
                case SQLiteException _ -> SQLITE;
                case SQLTransactionRollbackException _ -> ROLLBACK;
                case SQLTransientConnectionException _ -> TRANSIENT_CONNECTION;
                case SQLNonTransientConnectionException _ -> LASTING_CONNECTION;
                case SQLFeatureNotSupportedException _ -> NOT_SUPPORTED;
                case SQLNonTransientException _ -> LASTING;
                default -> PLAIN;
            };
        }

        SQLException create(String message, @Nullable String state, int code) {
            return switch (this) {
                case PLAIN -> new SQLException(message, state, code);
                case SQLITE -> new SQLiteException(message, SQLiteErrorCode.getErrorCode(code));
                case ROLLBACK -> new SQLTransactionRollbackException(message, state, code);
                case TRANSIENT_CONNECTION -> new SQLTransientConnectionException(message, state, code);
                case LASTING_CONNECTION -> new SQLNonTransientConnectionException(message, state, code);
                case NOT_SUPPORTED -> new SQLFeatureNotSupportedException(message, state, code);
                case LASTING -> new SQLNonTransientException(message, state, code);
            };
        }
    }

    private ErrorCodec() {}

    /** Writes the number of errors in the chain of causes, and then each of them. */
    public static void putOptional(@Nullable SQLException error, ValueWriter out) throws IOException {
        List<SQLException> chain = error == null ? List.of() : chainOf(error);
        out.putInt(chain.size());
        for (SQLException link : chain) {
            out.putConstant(Type.of(link));
            out.putText(String.valueOf(link.getMessage()));
            out.putOptionalText(link.getSQLState());
            out.putInt(link instanceof SQLiteException sqlite ? sqlite.getResultCode().code : link.getErrorCode());
        }
    }

    private static List<SQLException> chainOf(SQLException error) {
        List<SQLException> chain = new ArrayList<>();
        for (Throwable link = error; link != null && chain.size() < MAX_CHAIN_LENGTH; link = link.getCause()) {
            if (link instanceof SQLException sql) {
                chain.add(sql);
            } else if (link instanceof DiskFullException) {
                chain.add(new SQLException(link.getMessage(), DISK_FULL));
            }
        }
        return chain;
    }

    public static @Nullable SQLException optional(ValueReader in) throws IOException {
        SQLException first = null;
        SQLException last = null;
        for (int left = in.count(MAX_CHAIN_LENGTH); left > 0; left--) {
            SQLException link = in.constant(Type.ALL).create(in.text(), in.optionalText(), in.getInt());
            if (last == null) {
                first = link;
            } else {
                last.initCause(link);
            }
            last = link;
        }
        return first;
    }
}
