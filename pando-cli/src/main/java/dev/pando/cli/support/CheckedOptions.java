package dev.pando.cli.support;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The base of a command or a mixin that checks its options. A failed check is a usage error of the command. */
public abstract class CheckedOptions {
    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    protected CommandSpec spec;

    protected final void check(boolean holds, String otherwise) {
        if (!holds) {
            throw usageError(otherwise);
        }
    }

    protected final void checkRange(String option, long value, long min, long max) {
        check(value >= min && value <= max, option + " must be " + min + " to " + max + ", not " + value);
    }

    protected final ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
