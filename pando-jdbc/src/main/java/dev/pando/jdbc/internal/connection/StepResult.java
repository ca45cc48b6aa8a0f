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

/**
 * What a {@link Step} has returned or thrown. Exactly one component is null.
 *
 * <p>If other transactions commit while a transaction is open, it runs its steps again on the newer state. It can
 * continue only if each step has the result that the application has already seen, so results must be comparable.
 */
record StepResult<T>(@Nullable T value, @Nullable SQLException error) {
    private static final int MAX_SMALL_COLUMNS = 2;

    /** Runs a step. An error counts as a result, because the application sees it too. */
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

    /**
     * Returns whether the result depends only on the data. It does not if the step hit a fault of this member or a size
     * limit, or if its transaction was rolled back.
     */
    boolean isRepeatable() {
        return error == null
                || (!Fault.of(error).isOfMember()
                        && error.getErrorCode() != Codes.SQLITE_TOOBIG
                        && !Errors.isOfResultFile(error)
                        && !(error instanceof SQLTransactionRollbackException));
    }

    /** Returns whether the application can see no difference between the two results. */
    boolean isSameAs(StepResult<?> other) {
        if (value != null && value.equals(other.value)) {
            return true;
        }
        // Unequal values may still have the same content, because equals compares blobs by identity.
        return digest().equals(other.digest());
    }

    /**
     * Returns a predicate for whether a later result is the same as this one. To save memory, it keeps only the digest
     * of a large result. It keeps a small result itself, which saves hashing: most results are never compared.
     */
    Predicate<StepResult<?>> matcher() {
        if (isSmall()) {
            return this::isSameAs;
        }
        String digest = digest();
        return later -> later.digest().equals(digest);
    }

    /** Returns whether this is a statement's result with no result set, or with one short row of numbers. */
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

    /** Returns a hash of everything that the application can see of this result. */
    String digest() {
        Digest digest = new Digest();
        digest.add(error == null ? value : Arrays.asList("error", error.getErrorCode(), error.getMessage()));
        return digest.finish();
    }
}
