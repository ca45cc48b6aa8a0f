package dev.pando.jdbc.internal.connection;

import dev.pando.sqlite.internal.connection.Fault;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Rows;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;

/** What a {@link Step} has returned or thrown. Exactly one component is null. */
record StepResult<T>(@Nullable T value, @Nullable SQLException error) {
    private static final int MAX_SMALL_COLUMNS = 2;

    /** The application sees an error too, so an error counts as a result. */
    static <T> StepResult<T> of(Step<T> step, StatementPool pool, Backend backend) {
        try {
            return new StepResult<>(step.run(pool, backend), null);
        } catch (SQLException e) {
            return new StepResult<>(null, e);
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

    /** Returns whether the application can see no difference. Equal values need no hash, but blobs are never equal. */
    boolean isSameAs(StepResult<?> other) {
        return (value != null && value.equals(other.value)) || digest().equals(other.digest());
    }

    /** Returns a test for later outcomes that needs little memory. Most are never tested, so a small one is not hashed. */
    Predicate<StepResult<?>> remember() {
        if (isSmall()) {
            return this::isSameAs;
        }
        String digest = digest();
        return later -> later.digest().equals(digest);
    }

    private boolean isSmall() {
        Object result = value instanceof Step.Written written ? written.result() : value;
        if (!(result instanceof Backend.Result plain)) {
            return false;
        }
        Rows rows = plain.rows();
        if (rows == null) {
            return true;
        }
        return rows.columns().size() <= MAX_SMALL_COLUMNS
                && rows.values().size() == 1
                && rows.values().get(0).stream().allMatch(Number.class::isInstance);
    }

    /** Returns a hash of everything that the application can see of this outcome. */
    String digest() {
        Digest digest = new Digest();
        digest.add(error == null ? value : Arrays.asList("error", error.getErrorCode(), error.getMessage()));
        return digest.finish();
    }
}
