package dev.pando.cli.groups;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.GroupListing;
import dev.pando.Groups;
import dev.pando.PandoClient;
import dev.pando.Trouble;
import dev.pando.cli.options.ViaConverter;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.survey.LossPlan;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The subcommands of {@code pando groups} that settle which copy of some data is the right one. None of them deletes
 * data.
 *
 * <p>A fleet is a set of hosts that run named Raft groups. After a recovery or a copied disk, two clusters may claim
 * one group's name, or two hosts one identity. If the fleet's records do not show which is right, Pando stops serving
 * the data and waits for the operator. An orphan is a cluster that keeps its data but does not own its name. A fenced
 * host runs no replicas.
 */
final class DecisionCommands {
    private static final String YES_HELP = "Act even if that stops a cluster that is serving.";

    private DecisionCommands() {}

    private static void requireConsent(LossPlan plan, boolean isConfirmed) {
        if (plan.affectsServingGroup() && !isConfirmed) {
            throw new CommandException(
                    ExitCode.USAGE, "the plan stops a cluster that is serving; nothing was changed. Add --yes to act");
        }
    }

    @Command(
            name = "adopt",
            description = {
                "Gives a group's name to one cluster: an orphan, one of a conflict, or one in a host's trash. The"
                        + " other clusters of the name become orphans, which keep their data.",
                "With --json: one object with group and clusterId.",
                PlannedCommand.PLAN_HELP
            })
    static final class Adopt extends PlannedCommand {
        @Parameters(paramLabel = "GROUP", description = "The group's name.")
        private String group = "";

        @Option(
                names = "--cluster",
                required = true,
                paramLabel = "ID",
                description = "The cluster's id, from `pando groups list`." + ListedClusters.PREFIX_HELP)
        private String cluster = "";

        @Option(names = "--yes", description = YES_HELP)
        private boolean isConfirmed;

        /** The cluster that the plan has selected. */
        private ClusterId id = ClusterId.UNKNOWN;

        Adopt(CliContext environment) {
            super(environment);
        }

        @Override
        LossPlan plan(Groups groups) {
            GroupListing listing = groups.list();
            ListedClusters clusters = new ListedClusters(listing, group);
            id = clusters.resolve(cluster);
            if (!clusters.contains(id)) {
                throw new CommandException(clusters.describeAbsent(cluster));
            }
            return LossPlan.ofAdoption(listing, group, id);
        }

        @Override
        void apply(Groups groups, LossPlan plan) {
            requireConsent(plan, isConfirmed);
            groups.adopt(group, id);
            print(
                    Json.object().put("group", group).put("clusterId", id.toString()),
                    "cluster " + id + " is now group " + group + "; open its clients again");
        }
    }

    @Command(
            name = "merge",
            description = {
                "Takes the fleet of another host into the fleet at --via, with all its hosts and groups. This cannot"
                        + " be undone. A name that both fleets have stops serving until `pando groups adopt` decides.",
                "With --json: one object with host.",
                PlannedCommand.PLAN_HELP
            })
    static final class Merge extends PlannedCommand {
        @Parameters(
                paramLabel = ViaConverter.LABEL,
                converter = ViaConverter.class,
                description = "A running host of the other fleet.")
        private String host = "";

        @Option(names = "--yes", description = YES_HELP)
        private boolean isConfirmed;

        Merge(CliContext environment) {
            super(environment);
        }

        @Override
        LossPlan plan(Groups groups) {
            try (PandoClient other = connection.connect(environment.library(), List.of(host))) {
                return LossPlan.ofMerge(groups.list(), other.groups().list());
            }
        }

        @Override
        void apply(Groups groups, LossPlan plan) {
            requireConsent(plan, isConfirmed);
            groups.merge(host);
            print(
                    Json.object().put("host", host),
                    "merged the fleet of " + host + "; `pando groups list` shows any conflicts");
        }
    }

    @Command(
            name = "give-up-old",
            description = {
                "Declares that the hosts at --via continue, after they were moved, rebuilt or recovered. The old hosts"
                        + " stop serving their data when they meet these, even if they have a quorum. They keep their"
                        + " files. Give only addresses of the side that continues. A recovery that the fleet has"
                        + " rejected stays rejected; `pando groups adopt` overrules that.",
                "With --json: one object with hosts (those that the declaration has reached)."
            })
    static final class GiveUpOld extends GroupsSubcommand {
        GiveUpOld(CliContext environment) {
            super(environment);
        }

        @Override
        void run(PandoClient hosts, Groups groups) {
            List<String> reached = groups.giveUpOldHosts();
            ObjectNode result = Json.object();
            reached.forEach(result.putArray("hosts")::add);
            print(result, "gave up any other copies of these hosts, which continue: " + String.join(", ", reached));
            rejectedRecoveries(groups.list().troubles(), connection.asFlags()).forEach(this::warn);
        }

        /** Returns a warning for each group whose old cluster serves, although the operator has recovered it. */
        static List<String> rejectedRecoveries(List<Trouble> troubles, String connectionFlags) {
            return troubles.stream()
                    .filter(GiveUpOld::isRejectedRecovery)
                    .map(orphan -> "the old cluster of group " + orphan.group() + " keeps serving, because it worked"
                            + " before the recovered one could start. To serve the recovered data instead, without the"
                            + " later writes, run `pando groups adopt " + orphan.group() + " --cluster "
                            + orphan.cluster().orElseThrow() + " --yes " + connectionFlags + "`")
                    .toList();
        }

        /** A listing offers to delete an orphan only if that is a rejected recovery. */
        private static boolean isRejectedRecovery(Trouble trouble) {
            return trouble.kind() == Trouble.Kind.ORPHAN
                    && trouble.remedies().stream().anyMatch(remedy -> remedy.action() == Trouble.Action.DELETE);
        }
    }

    @Command(
            name = "dismiss-alarm",
            description = {
                "Dismisses the alarm recovery-conflict. It returns while both sides run, so first stop the side that"
                        + " does not continue.",
                "With --json: one object with dismissed (false if no host had the alarm)."
            })
    static final class DismissAlarm extends GroupsSubcommand {
        DismissAlarm(CliContext environment) {
            super(environment);
        }

        @Override
        void run(PandoClient hosts, Groups groups) {
            boolean wasRaised = groups.dismissAlarm();
            print(
                    Json.object().put("dismissed", wasRaised),
                    wasRaised ? "dismissed the alarm" : "no host has an alarm");
        }
    }

    @Command(
            name = "unfence",
            description = {
                "Lets a fenced host run its replicas again. A host is fenced if its data directory may exist twice,"
                        + " so first stop the other copy permanently.",
                "With --json: one object with host and unfenced (false if it was not fenced)."
            })
    static final class Unfence extends GroupsSubcommand {
        @Parameters(paramLabel = ViaConverter.LABEL, converter = ViaConverter.class, description = "The fenced host.")
        private String host = "";

        Unfence(CliContext environment) {
            super(environment);
        }

        @Override
        void run(PandoClient hosts, Groups groups) {
            boolean wasFenced = groups.unfence(host);
            print(
                    Json.object().put("host", host).put("unfenced", wasFenced),
                    "host " + host + (wasFenced ? " is no longer fenced" : " was not fenced"));
        }
    }
}
