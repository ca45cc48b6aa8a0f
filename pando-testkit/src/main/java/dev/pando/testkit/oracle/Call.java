package dev.pando.testkit.oracle;

import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/**
 * One operation invoked by one client, and whether it completed, failed or has an unknown result.
 *
 * @param id the zero-based number of the call in its history, in invocation order
 * @param client the client that invoked it; {@link History} defines what a client is
 * @param atNanos the time of the invocation
 * @param order the position of the invocation among all recorded events. Only this value orders events, because several
 *     can happen in the same nanosecond
 * @apiNote Application API.
 */
public record Call(long id, int client, Operation operation, long atNanos, int order, Outcome outcome) {

    /** Returns whether this call completed before {@code other} was invoked. */
    public boolean endsBefore(Call other) {
        return outcome instanceof Outcome.Completed completed && completed.order() < other.order;
    }

    /** Returns whether the call left the state unchanged: it is a read, or a compare-and-set that did not match. */
    public boolean isReadOnly() {
        return operation.isReadOnly() || result() instanceof Result.Found;
    }

    /** Returns the result that the client received, or null if it received none. */
    public @Nullable Result result() {
        return outcome instanceof Outcome.Completed completed ? completed.result() : null;
    }

    Call with(Outcome ended) {
        return new Call(id, client, operation, atNanos, order, ended);
    }

    /** Returns a description that can be embedded in a sentence. */
    @Override
    public String toString() {
        return "client " + client + "'s " + operation + " (" + ending() + ")";
    }

    private String ending() {
        if (outcome instanceof Outcome.Completed completed) {
            return completed.result() + ", " + seconds(atNanos) + " to " + seconds(completed.atNanos());
        }
        String known = outcome instanceof Outcome.Failed ? "failed" : "outcome unknown";
        return known + ", invoked at " + seconds(atNanos);
    }

    private static String seconds(long nanos) {
        return BigDecimal.valueOf(nanos, 9).stripTrailingZeros().toPlainString() + " s";
    }
}
