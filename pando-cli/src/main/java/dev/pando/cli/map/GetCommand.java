package dev.pando.cli.map;

import dev.pando.Consistency;
import dev.pando.cli.options.ConsistencyConverter;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.recipes.MapValue;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "get",
        description = {
            "Prints the value of a map key.",
            "The value is printed byte for byte, followed by a newline. On a terminal, control characters are"
                    + " escaped. Exits with 8 if the key has no value. " + MapCommand.VERBATIM_HELP,
            "With --json: key, version, value (valueBase64 if not UTF-8) and, if the value expires, expiresAtMs"
                    + " in replicated time."
        })
public final class GetCommand extends MapCommand {
    @Parameters(paramLabel = "KEY", description = "The key.")
    private String key = "";

    @Option(names = "--raw", description = "Print no newline after the value.")
    private boolean raw;

    @Option(
            names = "--consistency",
            paramLabel = "HOW",
            defaultValue = "linearizable",
            converter = ConsistencyConverter.class,
            description = "linearizable, lease or local. A local read needs no leader, but may be stale."
                    + " Default: linearizable.")
    private Consistency consistency = Consistency.LINEARIZABLE;

    public GetCommand(CliContext environment, MapAccess access) {
        super(environment, access);
    }

    @Override
    protected void run() {
        MapValue value = access.open(key)
                .get(key, consistency)
                .orElseThrow(() -> new CommandException(ExitCode.NOT_FOUND, "'" + key + "' has no value"));
        if (json) {
            print(MapFormat.json(key, value));
            return;
        }
        environment.out().writeBytes(value.bytes());
        if (!raw) {
            environment.out().write('\n');
        }
    }
}
