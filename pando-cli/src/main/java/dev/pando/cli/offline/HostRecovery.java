package dev.pando.cli.offline;

import dev.pando.InvalidDataException;
import dev.pando.Recovery.Recovered;
import dev.pando.StorageFailedException;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.Server;
import dev.pando.internal.argument.GroupNames;
import dev.pando.runtime.bootstrap.LocalRecovery;
import dev.pando.storage.offline.ReplayedDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Recovers those groups of a stopped host that have lost their majority. Runs on the command's thread.
 *
 * <p>Recovering a group that still has a majority, or recovering it on two survivors, would fork it. Each replica's
 * latest configuration therefore decides. A recovered group has no lost voter, so a second run leaves it alone.
 */
final class HostRecovery {
    /** What the run does with a group. */
    enum Action {
        /** The group has a majority without the lost hosts. */
        KEEP,
        RECOVER,
        /** An earlier run has recovered the group, which still has one voter. */
        DONE,
        /** Several hosts could recover the group, and the operator must choose. */
        SHARED,
        /** The same command recovers the group on another host. */
        ELSEWHERE
    }

    /**
     * @param members the group's configuration before any recovery
     * @param recovered null unless this run has recovered the group
     */
    record Outcome(
            Action action,
            ClusterId cluster,
            long lastTerm,
            long lastIndex,
            long commitIndex,
            Configuration members,
            @Nullable Recovered recovered) {}

    final LostHosts lost;
    final boolean isConfirmed;
    final SortedMap<String, Outcome> outcomes = new TreeMap<>(GroupNames.ORDER);

    /** Why each of the other replicas could not be read or recovered. */
    final SortedMap<String, String> failures = new TreeMap<>(GroupNames.ORDER);

    /** The addresses in the replicas' configurations. */
    final Set<String> knownHosts = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

    private final boolean includesShared;
    private String ownAddress = "HOST";
    private boolean isMetadataLost;

    HostRecovery(LostHosts lost, boolean includesShared, boolean isConfirmed) {
        this.lost = lost;
        this.includesShared = includesShared;
        this.isConfirmed = isConfirmed;
    }

    void visit(String group, ReplayedDirectory replica) {
        boolean isMetadata = group.equals(GroupNames.METADATA);
        try (LocalRecovery recovery = LocalRecovery.ofReplica(replica)) {
            Configuration members = configuration(recovery, 0);
            Server self = members.server(recovery.member())
                    .orElseThrow(() -> new InvalidDataException("The replica is not a member of its group."));
            if (lost.contains(self)) {
                throw new CommandException(
                        ExitCode.USAGE,
                        "--lost names " + self.address() + ", whose data this is; name only other hosts");
            }
            ownAddress = self.address();
            recovery.configurations()
                    .forEach(each -> each.servers().forEach(server -> knownHosts.add(server.address())));
            if (isMetadata) {
                isMetadataLost = lost.breakQuorumOf(members);
                return;
            }
            Configuration previous = configuration(recovery, 1);
            boolean isDone = members.servers().size() == 1
                    && !previous.isEmpty()
                    && lost.breakQuorumOf(previous)
                    && Files.exists(replica.path().resolve("before-recovery"));
            Action action = isDone ? Action.DONE : decide(members, ownAddress);
            outcomes.put(
                    group,
                    new Outcome(
                            action,
                            recovery.cluster(),
                            recovery.lastTerm(),
                            recovery.lastIndex(),
                            recovery.commitIndex(),
                            isDone ? previous : members,
                            action == Action.RECOVER && isConfirmed ? recovery.run() : null));
        } catch (IOException | InvalidDataException | StorageFailedException e) {
            if (!isMetadata) { // `pando groups list` also reports a metadata group without a quorum
                failures.put(group, ErrorReport.of(e).message());
            }
        }
    }

    private static Configuration configuration(LocalRecovery recovery, int changesAgo) {
        int position = recovery.configurations().size() - 1 - changesAgo;
        return position < 0 ? Configuration.EMPTY : recovery.configurations().get(position);
    }

    Action decide(Configuration members, String self) {
        if (!lost.breakQuorumOf(members)) {
            return Action.KEEP;
        }
        List<String> candidates = lost.candidatesIn(members);
        if (candidates.size() > 1 && candidates.contains(self) && !includesShared) {
            return Action.SHARED;
        }
        return candidates.get(0).equals(self) ? Action.RECOVER : Action.ELSEWHERE;
    }

    long count(Action action) {
        return outcomes.values().stream()
                .filter(each -> each.action() == action)
                .count();
    }

    /** Returns the commands that complete the recovery. They name each shard, because a lost one must not be created. */
    List<String> nextCommands() {
        List<String> commands = new ArrayList<>();
        if (isMetadataLost) {
            commands.add("rebuild-fleet");
        }
        Map<Integer, List<String>> byVoters = new TreeMap<>();
        outcomes.forEach((group, outcome) -> {
            if (outcome.action() == Action.RECOVER
                    && lost.survivorsIn(outcome.members()).size() > 1) {
                commands.add("delete " + group + " --cluster " + outcome.cluster());
            }
            if (outcome.action() == Action.RECOVER || outcome.action() == Action.DONE) {
                byVoters.computeIfAbsent(outcome.members().voters().size(), unused -> new ArrayList<>())
                        .add(group);
            }
        });
        if (commands.isEmpty() && byVoters.isEmpty()) {
            return List.of();
        }
        lost.addresses().forEach(host -> commands.add("drain " + host));
        lost.addresses().forEach(host -> commands.add("remove-host " + host));
        byVoters.forEach((voters, groups) ->
                commands.add("create " + String.join(" ", groups) + " --replicas " + voters + " --if-not-exists"));
        return commands.stream()
                .map(command -> "pando groups " + command + " --via " + ownAddress)
                .toList();
    }
}
