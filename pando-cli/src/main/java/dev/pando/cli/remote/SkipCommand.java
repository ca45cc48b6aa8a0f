package dev.pando.cli.remote;

import dev.pando.PandoClient;
import dev.pando.cli.options.ClientOptions;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "skip",
        description = {
            "Makes all members skip the command that halted a state machine. The leader and the member at --via"
                    + " must both be halted at it.",
            "With --json: one object with skipped (the index)."
        })
public final class SkipCommand implements Callable<Integer> {
    private final CliContext environment;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Mixin
    private ClientOptions client = new ClientOptions();

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    @Parameters(paramLabel = "INDEX", description = "The command's index, from `pando status`.")
    private long index;

    public SkipCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        if (index < 1) {
            throw new ParameterException(spec.commandLine(), "INDEX must be at least 1, not " + index);
        }
        try (PandoClient connected = client.connect(environment.library())) {
            RetryAdvice.runOnMachine(client, () -> connected.skip(index));
        }
        environment
                .out()
                .println(json ? Json.line(Json.object().put("skipped", index)) : "entry " + index + " is skipped");
        environment.out().flush();
        return ExitCode.OK.code();
    }
}
