package dev.pando.cli.support;

import picocli.CommandLine.Model.CommandSpec;

/** Names of the flags that every command accepts. */
public final class CommonFlags {
    /** Enables progress logging and stack traces. */
    public static final String VERBOSE = "--verbose";

    public static final String LOG_LEVEL = "--log-level";
    public static final String LOG_FORMAT = "--log-format";

    private CommonFlags() {}

    /** Returns whether a parsed command has {@code --verbose} set, as a flag or in its configuration. */
    public static boolean isVerbose(CommandSpec command) {
        return Boolean.TRUE.equals(command.findOption(VERBOSE).getValue());
    }
}
