package dev.pando.jdbc.internal.connection;

import dev.pando.sqlite.internal.connection.Fault;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;

/** What a {@link Step} has returned or thrown. Exactly one component is null. */
record Outcome<T>(@Nullable T value, @Nullable SQLException error) {
    /** The application sees an error too, so an error counts as a result. */
    static <T> Outcome<T> of(Step<T> step, StatementPool pool, Backend backend) {
        try {
            return new Outcome<>(step.run(pool, backend), null);
        } catch (SQLException e) {
            return new Outcome<>(null, e);
        }
    }

    T get() throws SQLException {
        if (error != null) {
            throw error;
        }
        return Objects.requireNonNull(value);
    }

    /** Returns whether the error, if there is one, follows from the data, and not from a limit or a fault. */
    boolean isRepeatable() {
        return error == null
                || (!Fault.of(error).isOfMember()
                        && error.getErrorCode() != Codes.SQLITE_TOOBIG
                        && !(error instanceof SQLTransactionRollbackException));
    }

    /** Returns a hash of everything that the application can see of this outcome. */
    String digest() {
        Digest digest = new Digest();
        digest.add(error == null ? value : Arrays.asList("error", error.getErrorCode(), error.getMessage()));
        return digest.finish();
    }
}
