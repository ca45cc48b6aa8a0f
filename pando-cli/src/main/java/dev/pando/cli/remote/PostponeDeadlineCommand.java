package dev.pando.cli.remote;

import dev.pando.PandoClient;
import dev.pando.cli.options.DurationConverter;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code pando postpone-deadline}. A state machine can ask to be called at a point in replicated time, its deadline. If
 * that call throws, the state machine halts at that log index. This command lets it continue, and makes the deadline
 * due again later.
 */
@Command(
        name = "postpone-deadline",
        description = {
            "Makes all members postpone the deadline that halted a state machine. No command is dropped. Deploy a fix"
                    + " before the deadline is due again. The leader and the member at --via must both be halted at it.",
            "With --json: one object with postponed (the index)."
        })
public final class PostponeDeadlineCommand extends ReportingCommand {
    @Option(
            names = "--for",
            required = true,
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "The time from now until the deadline is due again, such as 30m or 1h.")
    private Duration delay = Duration.ZERO;

    @Parameters(paramLabel = "INDEX", description = "The index of the halt, from `pando status`.")
    private long index;

    public PostponeDeadlineCommand(CliContext environment) {
        super(environment);
    }

    @Override
    void run() {
        if (index < 1) {
            throw usageError("INDEX must be at least 1, not " + index);
        }
        if (delay.compareTo(Duration.ofMillis(1)) < 0 || delay.compareTo(Duration.ofDays(365)) > 0) {
            throw usageError("--for must be from 1 ms to 365 days");
        }
        try (PandoClient connected = connect()) {
            runOnMachine(() -> connected.postponeDeadline(index, delay));
        }
        report(Json.object().put("postponed", index), "the deadline at entry " + index + " is postponed");
    }
}
