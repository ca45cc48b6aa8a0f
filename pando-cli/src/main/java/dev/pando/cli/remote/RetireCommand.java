package dev.pando.cli.remote;

import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.PandoClient;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.TerminalText;
import dev.pando.internal.format.MachineState;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "retire",
        description = {
            "Retires a state machine permanently: all members discard its state, and its name cannot be used"
                    + " again. Without --yes, changes nothing.",
            "With --json: one object with machine (the name) and retired (true or false)."
        })
public final class RetireCommand extends ReportingCommand {
    @Option(names = "--yes", description = "Perform the retirement.")
    private boolean isConfirmed;

    @Parameters(paramLabel = "NAME", description = "The state machine's name, from `pando status`.")
    private String name = "";

    public RetireCommand(CliContext environment) {
        super(environment);
    }

    @Override
    void run() {
        boolean isRetired;
        try (PandoClient connected = connect()) {
            if (isConfirmed) {
                runOnMachine(() -> connected.retire(name));
            }
            isRetired =
                    isConfirmed || MachineState.RETIRED.matches(find(connected).state());
        }
        report(Json.object().put("machine", name).put("retired", isRetired), text(isRetired));
    }

    private MachineStatus find(PandoClient connected) {
        return connected.status().machines().stream()
                .flatMap(machines -> machines.details().stream())
                .filter(machine -> machine.name().equals(name))
                .findAny()
                .orElseThrow(() -> new CommandException("the cluster reports no state machine '" + name
                        + "'; `pando status " + client.asFlags() + "` lists its state machines"));
    }

    private String text(boolean isRetired) {
        String machine = "state machine '" + TerminalText.escape(name) + "'";
        return isRetired
                ? machine + " is retired"
                : "nothing was changed; add --yes to retire " + machine + " and discard its state permanently";
    }
}
