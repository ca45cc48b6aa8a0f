package dev.pando.cli.remote;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Alarm;
import dev.pando.PandoClient;
import dev.pando.Status;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.core.membership.ClusterId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "give-up-old",
        description = {
            "Gives up the old cluster from which the cluster at --via was recovered. The old members stop permanently"
                    + " when they meet the new cluster, even if they have a quorum, and keep their data. This settles"
                    + " the alarm about a conflict between the two. Without --yes, only prints the plan.",
            "With --json: one object with cluster (the one that continues) and givenUp (true or false)."
        })
public final class GiveUpOldCommand extends ReportingCommand {
    @Option(names = "--yes", description = "Give up the old cluster.")
    private boolean isConfirmed;

    public GiveUpOldCommand(CliContext environment) {
        super(environment);
    }

    @Override
    void run() {
        ClusterId cluster;
        try (PandoClient connected = connect()) {
            Status status = connected.status();
            cluster = status.cluster();
            rejectOldSide(status);
            if (isConfirmed) {
                runOnAlarm(connected::giveUpOldCluster);
            }
        }
        if (json) {
            ObjectNode result = Json.object().put("cluster", cluster.toString()).put("givenUp", isConfirmed);
            environment.println(Json.line(result));
        } else if (isConfirmed) {
            environment.println(
                    "the old cluster is given up; its members stop as soon as they meet cluster " + cluster);
        } else {
            environment.println("keeps cluster " + cluster + ", and permanently stops any old cluster from which it was"
                    + " recovered; the writes that only the old cluster has are no longer served");
            environment.println("if this cluster is only a rehearsal, do not continue: stop its members instead");
            environment.println("nothing was changed; add --yes to give up the old cluster");
        }
    }

    /** On the old side of a conflict, the alarm names another command. */
    private static void rejectOldSide(Status status) {
        List<String> commands = status.alarms().stream()
                .filter(alarm -> alarm.kind() == Alarm.Kind.RECOVERY_CONFLICT)
                .map(Alarm::command)
                .toList();
        if (!commands.isEmpty() && !commands.contains("pando give-up-old")) {
            throw new CommandException("cluster " + status.cluster() + " is the old cluster; nothing was changed."
                    + " To give it up, pass a member of the recovered cluster to --via.");
        }
    }
}
