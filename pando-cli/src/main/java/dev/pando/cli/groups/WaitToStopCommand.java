package dev.pando.cli.groups;

import dev.pando.GroupListing;
import dev.pando.Groups;
import dev.pando.InterruptedOperationException;
import dev.pando.NoLeaderException;
import dev.pando.PandoClient;
import dev.pando.cli.options.FullDiskTimeout;
import dev.pando.cli.options.ViaConverter;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.TerminalText;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "wait-to-stop",
        description = {
            "Waits until a host can be stopped: in each group where it votes, every other voter is healthy and has"
                    + " caught up. If it votes in the metadata group, the other voters must be up. Orphans, and groups"
                    + " that have no quorum anyway, are ignored. The wait for a missing voter has no timeout."
                    + " While an alarm disputes a group's results, the host waits unless its replica is halted."
                    + FullDiskTimeout.HELP,
            "With --json: one object with host."
        })
final class WaitToStopCommand extends GroupsSubcommand {
    private static final int POLL_MS = 1000;

    @Parameters(
            paramLabel = ViaConverter.LABEL,
            converter = ViaConverter.class,
            description = "The host. Spell a dead one as `pando groups list` does.")
    String host = "";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    WaitToStopCommand(CliContext environment) {
        super(environment);
    }

    @Override
    void run(PandoClient hosts, Groups groups) {
        GroupListing listing = groups.list();
        String listed = listedAddress(groups, listing);
        String spelled =
                spec.positionalParameters().get(0).originalStringValues().get(0);
        FullDiskTimeout fullDisk = new FullDiskTimeout(spec, environment, spelled, connection.timeout());
        StopBlockers.Found blockers = StopBlockers.find(listed, listing, listing);
        String reported = "";
        while (!blockers.description().isEmpty()) {
            if (!blockers.description().equals(reported)) {
                environment.err().println("waiting for " + TerminalText.escape(blockers.description()));
                TroubleReport.lines(blockers.alarms(), ListGroupsCommand.MAX_TROUBLES_PER_KIND)
                        .forEach(line -> environment.err().println(TerminalText.escape(line)));
                reported = blockers.description();
            }
            fullDisk.check(blockers.hasFullDisk(), reported);
            awaitNextPoll();
            GroupListing earlier = listing;
            listing = groups.list();
            blockers = StopBlockers.find(listed, earlier, listing);
        }
        print(Json.object().put("host", listed), listed + " can be stopped");
    }

    /** A misspelled host would have no groups, and so would seem safe to stop. */
    private String listedAddress(Groups groups, GroupListing listing) {
        List<String> known =
                listing.hosts().stream().map(GroupListing.HostLoad::address).toList();
        String address = known.contains(host) ? host : advertisedAddress(groups);
        if (!known.contains(address)) {
            throw new CommandException(
                    ExitCode.USAGE, "no host has the address " + host + "; use one of " + String.join(", ", known));
        }
        return address;
    }

    private String advertisedAddress(Groups groups) {
        try {
            return groups.addressOf(host);
        } catch (NoLeaderException e) {
            return host;
        }
    }

    private static void awaitNextPoll() {
        try {
            boolean unused = new CountDownLatch(1).await(POLL_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedOperationException("The thread was interrupted while waiting for the hosts.", e);
        }
    }
}
