package dev.pando.cli.remote;

import dev.pando.GroupListing;
import dev.pando.Groups;
import dev.pando.PandoClient;
import dev.pando.cli.options.ConnectionOptions;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.internal.format.ListedState;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "leave",
        description = "Makes the member at --via leave its cluster, and waits until it has left. A leader transfers"
                + " leadership first. The member's process exits, and its data cannot be resumed."
                + " --via must be a flag here, not a variable or a key. With --group, only that"
                + " group's replica leaves the host.")
public final class LeaveCommand extends RemoteCommand {
    public LeaveCommand(CliContext environment) {
        super(environment);
    }

    @Override
    void run() {
        if (client.via().size() != 1) {
            throw usageError("--via must be exactly one address: the member that should leave");
        }
        if (client.group() != null) {
            requireReplica(client.via().get(0), client.group());
        }
        try (PandoClient connected = connect()) {
            connected.leave();
        }
        environment.out().println("the member at " + client.via().get(0) + " has left");
    }

    /** Without a replica on the given host, the client would connect to another host, whose replica would leave. */
    private void requireReplica(String host, String name) {
        try (PandoClient hosts = client.connection().connect(environment.library())) {
            Groups groups = ConnectionOptions.groupsOf(hosts).orElse(null);
            if (groups == null) {
                return;
            }
            List<String> running = groups.list().groups().stream()
                    .filter(group -> group.name().equals(name))
                    .flatMap(group -> group.replicas().stream())
                    .filter(replica -> ListedState.RUNNING.matches(replica.state()))
                    .map(GroupListing.Replica::host)
                    .toList();
            if (!running.contains(host)) {
                throw new CommandException(
                        running.isEmpty()
                                ? host + " runs no replica of group '" + name
                                        + "'; `pando groups list` shows the hosts that do"
                                : "--via must be a host that runs group '" + name
                                        + "', spelled as it advertises itself: " + String.join(", ", running));
            }
        }
    }
}
