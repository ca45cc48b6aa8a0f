package dev.pando.jdbc.pool;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.jdbc.pool.Plan.Fault;
import dev.pando.jdbc.pool.Plan.Step;
import dev.pando.jdbc.pool.Plan.Timing;
import dev.pando.jdbc.pool.Request.Failure;
import dev.pando.jdbc.pool.Request.Progress;
import java.util.List;
import java.util.stream.IntStream;
import org.sqlite.SQLiteErrorCode;

/**
 * Checks the requests of {@link PoolFaultsTest}: which errors each may receive while all members are healthy, and which
 * of its rows may then be stored.
 */
record Contract(Database database) {
    private static final String CONNECTION_CLOSED = "08003";
    private static final String OUTCOME_UNKNOWN = "08007";
    private static final String SERIALIZATION_FAILURE = "40001";
    private static final String CANCELLED = "57014";

    private static final List<Step> ENDINGS = List.of(Step.CLOSE_STATEMENTS, Step.ROLL_BACK, Step.RETURN);

    /** @param parts the part numbers of the request's stored rows, in ascending order */
    void checkRows(Request request, List<Integer> parts) {
        List<Integer> whole =
                IntStream.range(0, request.plan.work().rows).boxed().toList();
        if (request.progress() == Progress.ACKNOWLEDGED) {
            assertThat(parts).as("the rows of the acknowledged %s", request).isEqualTo(whole);
        } else if (isInDoubt(request)) {
            assertThat(parts).as("the rows of the doubtful %s", request).isIn(List.of(), whole);
        } else {
            assertThat(parts).as("the rows of the uncommitted %s", request).isEmpty();
        }
    }

    /** Plain sqlite-jdbc runs a further statement after each commit, and reports its cancellation as the commit's. */
    private boolean isInDoubt(Request request) {
        if (request.progress() != Progress.COMMITTING) {
            return false;
        }
        Failure failure = request.failures.get(0);
        return database.isDriver()
                ? OUTCOME_UNKNOWN.equals(failure.cause().getSQLState())
                : failure.cause().getErrorCode() == SQLiteErrorCode.SQLITE_INTERRUPT.code;
    }

    void checkCalls(Request request) {
        for (Failure failure : request.failures) {
            if (!isAllowed(request, failure)) {
                throw new AssertionError(
                        "The step " + failure.step() + " must not fail with the SQLState "
                                + failure.cause().getSQLState() + " in " + request,
                        failure.cause());
            }
        }
        assertThat(request.hasLostInterrupt())
                .as("the interrupt flag was cleared in %s", request)
                .isFalse();
        if (database.isDriver() && isAbortedBeforeCommit(request)) {
            assertThat(request.progress()).as("%s", request).isNotEqualTo(Progress.ACKNOWLEDGED);
        }
    }

    private static boolean isAbortedBeforeCommit(Request request) {
        Plan plan = request.plan;
        int firstStepAfterFault = plan.faultyStep() + (plan.timing() == Timing.BEFORE ? 0 : 1);
        return plan.fault() == Fault.ABORT && plan.work().rows > 0 && firstStepAfterFault <= request.committingStep();
    }

    private boolean isAllowed(Request request, Failure failure) {
        Fault fault = request.wasDisturbed() ? request.plan.fault() : Fault.NONE;
        if (failure.step() == Step.BORROW) {
            return fault == Fault.INTERRUPT; // the pool's own wait fails
        }
        return database.isDriver() ? isAllowedOnDriver(fault, failure) : isAllowedOnSqlite(fault, failure);
    }

    /**
     * The pool resets a connection that is returned. That must fail on an aborted one, or the pool would keep it.
     * Otherwise, nothing that ends a request may fail.
     */
    private static boolean isAllowedOnDriver(Fault fault, Failure failure) {
        boolean isEnding = ENDINGS.contains(failure.step());
        boolean isAborted = fault == Fault.ABORT && failure.isClosed();
        return switch (String.valueOf(failure.cause().getSQLState())) {
            case CONNECTION_CLOSED -> isAborted && (!isEnding || failure.step() == Step.RETURN);
            case OUTCOME_UNKNOWN -> isAborted && !isEnding;
            case CANCELLED -> (fault == Fault.INTERRUPT || fault == Fault.CANCEL) && !isEnding;
            case SERIALIZATION_FAILURE -> !isEnding;
            default -> false;
        };
    }

    /** A cancellation can fail any later call on its connection, even a rollback. */
    private static boolean isAllowedOnSqlite(Fault fault, Failure failure) {
        boolean isBusy = failure.cause().getErrorCode() == SQLiteErrorCode.SQLITE_BUSY.code;
        return fault == Fault.CANCEL || (isBusy && !ENDINGS.contains(failure.step()));
    }
}
