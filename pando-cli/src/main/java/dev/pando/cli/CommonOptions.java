package dev.pando.cli;

import dev.pando.cli.logging.LogOptions;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options that every command accepts. */
final class CommonOptions {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help and exit.")
    @SuppressWarnings("UnusedVariable") // handled by picocli
    private boolean help;

    @Mixin
    @SuppressWarnings("UnusedVariable") // read by picocli
    private LogOptions logging = new LogOptions();
}
