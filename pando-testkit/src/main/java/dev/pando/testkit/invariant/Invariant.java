package dev.pando.testkit.invariant;

import dev.pando.testkit.Violation;
import dev.pando.testkit.history.Observer;
import org.jspecify.annotations.Nullable;

/** A property that must hold at every step. Violations are reported under the simple name of the subclass. */
abstract class Invariant implements Observer {

    /** Throws a violation unless the condition holds. The message is formatted only on failure. */
    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
    final void check(boolean holds, String sentence, @Nullable Object... arguments) {
        if (!holds) {
            throw new Violation(getClass().getSimpleName(), sentence.formatted(arguments));
        }
    }
}
