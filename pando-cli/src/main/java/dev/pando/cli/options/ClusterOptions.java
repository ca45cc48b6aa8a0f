package dev.pando.cli.options;

import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.cli.support.CommonFlags;
import dev.pando.internal.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Options that members state to each other, and on which peers must agree to form a cluster. */
public final class ClusterOptions {
    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec command;

    @Option(
            names = "--election-timeout",
            paramLabel = "TIME",
            defaultValue = "1s",
            converter = DurationConverter.class,
            description =
                    "Time without leader contact before an election: 50ms to 1m, the same on all hosts of a fleet."
                            + " Default: 1s.")
    private Duration electionTimeout = Duration.ofSeconds(1);

    @Option(
            names = "--max-entry",
            paramLabel = "SIZE",
            defaultValue = "1MiB",
            converter = SizeConverter.class,
            description = "Maximum entry size: up to 64MiB. Can change in a rolling restart. Default: 1MiB.")
    private int maxEntryBytes = 1 << 20;

    /** Returns these settings as {@link RaftOptions}. A value that the library rejects is a usage error. */
    public RaftOptions options() {
        try {
            return Raft.options()
                    .electionTimeout(electionTimeout)
                    .maxEntryBytes(maxEntryBytes)
                    .rehearseFailover();
        } catch (IllegalArgumentException e) {
            throw new CommandLine.ParameterException(command.commandLine(), Failures.messageOf(e), e);
        }
    }

    public int maxEntryBytes() {
        return maxEntryBytes;
    }

    /** Returns these settings, and the logging options that are set, as arguments for a member process. */
    public List<String> asArguments() {
        List<String> arguments = new ArrayList<>(List.of(
                "--election-timeout", electionTimeout.toMillis() + "ms", "--max-entry", String.valueOf(maxEntryBytes)));
        CommandSpec parsed = command.commandLine().getCommandSpec();
        if (CommonFlags.isVerbose(parsed)) {
            arguments.add(CommonFlags.VERBOSE);
        }
        for (String flag : List.of(CommonFlags.LOG_LEVEL, CommonFlags.LOG_FORMAT)) {
            Object value = parsed.findOption(flag).getValue();
            if (value != null) {
                arguments.addAll(List.of(flag, value.toString()));
            }
        }
        return arguments;
    }
}
