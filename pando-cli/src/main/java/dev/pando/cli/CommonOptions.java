package dev.pando.cli;

import dev.pando.cli.support.CommonFlags;
import picocli.CommandLine.Option;

/** Options that every command accepts. */
final class CommonOptions {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help and exit.")
    void help(boolean requested) {
        // Handled by picocli.
    }

    /** Sets the log level during parsing, because the level is read when the first logger is created. */
    @Option(
            names = CommonFlags.VERBOSE,
            description = "Log progress and print stack traces. Default: warnings and one-line errors.")
    void verbose(boolean on) {
        if (on) {
            System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "info");
        }
    }
}
