package dev.pando.cli.remote;

import dev.pando.PandoClient;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "skip",
        description = {
            "Makes all members skip the command that halted a state machine. The leader and the member at --via"
                    + " must both be halted at it, and all members must confirm that they have not applied it.",
            "With --json: one object with skipped (the index)."
        })
public final class SkipCommand extends ReportingCommand {

    @Option(
            names = "--force",
            description =
                    "Skip even if a member is down, or cannot tell whether it has applied the command. This may undo"
                            + " a command whose result a caller has.")
    private boolean force;

    @Parameters(paramLabel = "INDEX", description = "The command's index, from `pando status`.")
    private long index;

    public SkipCommand(CliContext environment) {
        super(environment);
    }

    @Override
    void run() {
        if (index < 1) {
            throw usageError("INDEX must be at least 1, not " + index);
        }
        try (PandoClient connected = connect()) {
            runOnMachine(force ? () -> connected.forceSkip(index) : () -> connected.skip(index));
        }
        report(Json.object().put("skipped", index), "entry " + index + " is skipped");
    }
}
