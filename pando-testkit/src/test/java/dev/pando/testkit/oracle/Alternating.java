package dev.pando.testkit.oracle;

import org.jspecify.annotations.Nullable;

/** A model in which each write depends on the previous one: odd and even values must alternate. */
final class Alternating implements Model<Long> {
    @Override
    public Long initial() {
        return Operation.ABSENT;
    }

    @Override
    public @Nullable Long step(Long state, Operation operation, @Nullable Result result) {
        if (operation instanceof Operation.Write write) {
            return (write.value() - state) % 2 != 0 ? write.value() : null;
        }
        return result == null || result.equals(new Result.Found(state)) ? state : null;
    }
}
