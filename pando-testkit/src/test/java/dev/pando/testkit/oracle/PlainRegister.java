package dev.pando.testkit.oracle;

import dev.pando.testkit.oracle.Operation.CompareAndSet;
import dev.pando.testkit.oracle.Operation.Write;
import dev.pando.testkit.oracle.Result.Found;
import dev.pando.testkit.oracle.Result.Written;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A register model that gives the search no shortcuts: a call without a response stays open indefinitely. The model
 * applies each operation and compares the result with the client's response.
 */
final class PlainRegister implements Model<Long> {
    private static final Result DONE = new Written(1, 1);

    /** A key's value after an operation, and the operation's result. */
    private record Step(Long state, Result result) {}

    @Override
    public Long initial() {
        return Operation.ABSENT;
    }

    @Override
    public @Nullable Long step(Long state, Operation operation, @Nullable Result result) {
        Step step = apply(state, operation);
        Result response = result instanceof Written ? DONE : result;
        return response == null || Objects.equals(response, step.result) ? step.state : null;
    }

    private static Step apply(Long state, Operation operation) {
        if (operation instanceof Write write) {
            return new Step(write.value(), DONE);
        }
        if (operation instanceof CompareAndSet set && set.expected() == state) {
            return new Step(set.value(), DONE);
        }
        return new Step(state, new Found(state));
    }
}
