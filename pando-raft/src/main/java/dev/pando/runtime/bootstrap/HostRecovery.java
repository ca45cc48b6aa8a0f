package dev.pando.runtime.bootstrap;

import dev.pando.InvalidDataException;
import dev.pando.Recovery.Recovered;
import dev.pando.StorageFailedException;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.Server;
import dev.pando.internal.argument.GroupNames;
import dev.pando.storage.Disk;
import dev.pando.storage.offline.OfflineHost;
import dev.pando.storage.offline.ReplayedDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Recovers those groups of a stopped host that have lost their majority. Runs on the caller's thread.
 *
 * <p>Recovering a group that still has a majority, or recovering it on two survivors, would fork it. Each replica's
 * latest configuration therefore decides. A recovered group has no lost voter, so a second run leaves it alone.
 */
public final class HostRecovery {
    /** What the run does with a group. */
    public enum Action {
        /** The group has a majority without the lost hosts. */
        KEEP,
        RECOVER,
        /** An earlier run has recovered the group, which still has one voter. */
        DONE,
        /** Several hosts could recover the group, and the operator must choose. */
        SHARED,
        /** The same command recovers the group on another host. */
        ELSEWHERE,
        /** The group has no majority, but the operator has left it out. */
        EXCEPTED,
        /** The replica is fenced, so its data may be outdated or a copy. */
        FENCED
    }

    /**
     * What the operator asks for.
     *
     * @param lost the addresses of the permanently lost hosts
     * @param except the groups to leave as they are
     * @param includesShared whether the first of several surviving voters recovers a group
     */
    public record Request(List<String> lost, Set<String> except, boolean includesShared) {}

    /**
     * What the run does with one replica.
     *
     * @param members the group's configuration before any recovery
     * @param survivors the sorted addresses of the hosts that could recover the group
     * @param recovered null unless this run has recovered the group
     */
    public record Outcome(
            Action action,
            ClusterId cluster,
            long lastTerm,
            long lastIndex,
            long commitIndex,
            Configuration members,
            List<String> survivors,
            @Nullable Recovered recovered) {}

    private final Request request;
    private final LostHosts lost;
    private final RandomGenerator random;
    private final boolean isConfirmed;
    private final SortedMap<String, Outcome> outcomes = new TreeMap<>(GroupNames.ORDER);
    private final SortedMap<String, Exception> failures = new TreeMap<>(GroupNames.ORDER);
    private final Set<String> knownHosts = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    private String ownAddress = "HOST";
    private boolean isMetadataLost;

    private HostRecovery(Request request, RandomGenerator random, boolean isConfirmed) {
        this.request = request;
        this.lost = new LostHosts(request.lost());
        this.random = random;
        this.isConfirmed = isConfirmed;
    }

    /**
     * Returns what {@link #run} would do, and changes nothing.
     *
     * @throws IllegalArgumentException if the request declares the directory's own host lost
     */
    public static HostRecovery plan(Disk disk, RandomGenerator random, Path host, Request request) throws IOException {
        HostRecovery plan = new HostRecovery(request, random, false);
        OfflineHost.forEachReplica(disk, host, true, plan::visit);
        return plan;
    }

    /** Recovers the groups in a host's data directory. A replica that fails does not stop the others. */
    public static HostRecovery run(Disk disk, RandomGenerator random, Path host, Request request) throws IOException {
        HostRecovery recovery = new HostRecovery(request, random, true);
        OfflineHost.forEachReplica(disk, host, false, recovery::visit);
        return recovery;
    }

    private void visit(String group, ReplayedDirectory replica, Predicate<ClusterId> isFenced) {
        boolean isMetadata = group.equals(GroupNames.METADATA);
        try (LocalRecovery recovery = LocalRecovery.ofReplica(replica, random)) {
            learnAddresses(recovery);
            if (isMetadata) {
                isMetadataLost = lost.breakQuorumOf(configuration(recovery, 0));
            } else {
                Action action = isFenced.test(recovery.cluster()) ? Action.FENCED : actionFor(group, recovery);
                outcomes.put(group, process(action, recovery));
            }
        } catch (IOException | InvalidDataException | StorageFailedException e) {
            if (!isMetadata) { // `pando groups list` also reports a metadata group without a quorum
                failures.put(group, e);
            }
        }
    }

    private void learnAddresses(LocalRecovery recovery) {
        Server self = configuration(recovery, 0)
                .server(recovery.member())
                .orElseThrow(() -> new InvalidDataException("The replica is not a member of its group."));
        if (lost.contains(self)) {
            throw new IllegalArgumentException(
                    "--lost names " + self.address() + ", whose data this is; name only other hosts");
        }
        ownAddress = self.address();
        recovery.configurations().forEach(each -> each.servers().forEach(server -> knownHosts.add(server.address())));
    }

    private Outcome process(Action action, LocalRecovery recovery) {
        Configuration members = configuration(recovery, action == Action.DONE ? 1 : 0);
        if (action == Action.RECOVER) {
            recovery.checkStateIsAccepted(); // so that the plan shows it
        }
        Recovered recovered = null;
        if (action == Action.RECOVER && isConfirmed) {
            recovered = recovery.run(lost.spelledAsIn(members));
        }
        return new Outcome(
                action,
                recovery.cluster(),
                recovery.lastTerm(),
                recovery.lastIndex(),
                recovery.commitIndex(),
                members,
                lost.candidatesIn(members),
                recovered);
    }

    private Action actionFor(String group, LocalRecovery recovery) {
        Configuration members = configuration(recovery, 0);
        Configuration previous = configuration(recovery, 1);
        if (recovery.isAlreadyRecovered() && !previous.isEmpty() && lost.breakQuorumOf(previous)) {
            return Action.DONE;
        }
        Action action = decide(lost, request.includesShared(), members, ownAddress);
        return action != Action.KEEP && request.except().contains(group) ? Action.EXCEPTED : action;
    }

    private static Configuration configuration(LocalRecovery recovery, int changesAgo) {
        int position = recovery.configurations().size() - 1 - changesAgo;
        return position < 0 ? Configuration.EMPTY : recovery.configurations().get(position);
    }

    static Action decide(LostHosts lost, boolean includesShared, Configuration members, String self) {
        if (!lost.breakQuorumOf(members)) {
            return Action.KEEP;
        }
        List<String> candidates = lost.candidatesIn(members);
        if (candidates.size() > 1 && candidates.contains(self) && !includesShared) {
            return Action.SHARED;
        }
        return candidates.get(0).equals(self) ? Action.RECOVER : Action.ELSEWHERE;
    }

    public long count(Action action) {
        return outcomes.values().stream()
                .filter(each -> each.action() == action)
                .count();
    }

    /** Returns the other hosts whose votes count for the groups that keep their majority, sorted. */
    public List<String> assumedAlive() {
        return outcomes.values().stream()
                .filter(outcome -> outcome.action() == Action.KEEP)
                .flatMap(outcome -> outcome.survivors().stream())
                .filter(host -> !host.equals(ownAddress))
                .distinct()
                .sorted()
                .toList();
    }

    public Request request() {
        return request;
    }

    /** Returns the outcome for each group whose replica could be read. */
    public SortedMap<String, Outcome> outcomes() {
        return outcomes;
    }

    /** Returns why each of the other replicas could not be read or recovered. */
    public SortedMap<String, Exception> failures() {
        return failures;
    }

    /** Returns the addresses in the replicas' configurations. */
    public Set<String> knownHosts() {
        return knownHosts;
    }

    public String ownAddress() {
        return ownAddress;
    }

    /** Returns whether the metadata group has no majority without the lost hosts. */
    public boolean isMetadataLost() {
        return isMetadataLost;
    }
}
