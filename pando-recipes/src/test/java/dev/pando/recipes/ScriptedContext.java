package dev.pando.recipes;

import dev.pando.CommandContext;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** A command context whose index and time the test chooses. */
record ScriptedContext(long index, long timeMs) implements CommandContext {
    @Override
    public RandomGenerator random() {
        return new SplittableRandom(index);
    }
}
