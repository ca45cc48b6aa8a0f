package dev.pando.cli.remote;

import dev.pando.Members;
import dev.pando.PandoClient;
import dev.pando.cli.output.Colours;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.MembersReport;
import dev.pando.cli.support.CliContext;
import picocli.CommandLine.Command;

@Command(
        name = "members",
        description = {
            "Lists the cluster's members with their roles and states, and the leader.",
            "With --json: one object with clusterId, term, leader, rosterIndex (log index of the"
                    + " current membership), and members with id, address, role, state and lag (entries behind"
                    + " the leader). Unknown values are null."
        })
public final class MembersCommand extends ReportingCommand {

    public MembersCommand(CliContext environment) {
        super(environment);
    }

    @Override
    void run() {
        try (PandoClient connected = connect()) {
            Members members = connected.members();
            if (json) {
                environment.out().println(Json.line(MembersReport.json(members)));
            } else {
                Colours.print(environment, MembersReport.text(members));
            }
        }
    }
}
