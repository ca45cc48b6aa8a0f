package dev.pando.runtime.offline;

import dev.pando.InvalidDataException;
import dev.pando.Recovery.Recovered;
import dev.pando.StorageFailedException;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.ClusterId;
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
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A host runs replicas of many Raft groups. When other hosts are lost permanently, some of these groups lose their
 * majority. The operator then stops a surviving host and runs {@code pando recover} on its data, which uses this class.
 * Recovering a group makes this host's replica the only voter of a new cluster; see {@link LocalRecovery}.
 *
 * <p>Recovering a group that still has a majority, or recovering it on two survivors, would fork it. This class
 * therefore chooses an {@link Action} for each replica from that replica's latest configuration. A recovered group has
 * no lost voter, so a second run leaves it alone. The metadata group, in which the hosts record their groups, is only
 * checked.
 *
 * <p>An instance holds the results of one {@link #plan} or {@link #run}. Runs on the caller's thread.
 */
public final class HostRecovery {
    /** What the run does with a group. */
    public enum Action {
        /** The group has a majority without the lost hosts. */
        KEEP,
        /** The group has no majority, and this host recovers it. */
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
     * @param skipsCopy whether to keep no copy of a recovered replica's old data
     * @param advance sets whether and how each recovered group advances its index
     */
    public record Request(
            List<String> lost,
            Set<String> except,
            boolean includesShared,
            boolean skipsCopy,
            Consumer<LocalRecovery> advance) {
        public Request(List<String> lost, Set<String> except, boolean includesShared) {
            this(lost, except, includesShared, /* skipsCopy= */ false, recovery -> {});
        }
    }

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
    /** False for a plan, which changes nothing. */
    private final boolean isConfirmed;

    private final SortedMap<String, Outcome> outcomes = new TreeMap<>(GroupNames.ORDER);
    private final SortedMap<String, Exception> failures = new TreeMap<>(GroupNames.ORDER);
    private final Set<String> knownHosts = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    /** This host's address. It is a placeholder for messages until a replica has been read. */
    private String ownAddress = "HOST";

    private boolean isMetadataLost;
    private long bytesToCopy;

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
        HostRecovery plan = new HostRecovery(request, random, /* isConfirmed= */ false);
        OfflineHost.forEachReplica(disk, host, /* isInMemory= */ true, plan::visit);
        return plan;
    }

    /** Recovers the groups in a host's data directory. A replica that fails does not stop the others. */
    public static HostRecovery run(Disk disk, RandomGenerator random, Path host, Request request) throws IOException {
        HostRecovery recovery = new HostRecovery(request, random, /* isConfirmed= */ true);
        OfflineHost.forEachReplica(disk, host, /* isInMemory= */ false, recovery::visit);
        return recovery;
    }

    private void visit(String group, ReplayedDirectory replica, Predicate<ClusterId> isFenced) {
        boolean isMetadata = group.equals(GroupNames.METADATA);
        try (LocalRecovery recovery = LocalRecovery.ofReplica(replica, random)) {
            learnAddresses(recovery);
            if (isMetadata) {
                isMetadataLost = lost.breakQuorumOf(latestConfiguration(recovery));
            } else {
                Action action = isFenced.test(recovery.cluster()) ? Action.FENCED : actionFor(group, recovery);
                Outcome outcome = process(action, recovery);
                outcomes.put(group, outcome);
            }
        } catch (IOException | InvalidDataException | StorageFailedException e) {
            if (!isMetadata) { // `pando groups list` also reports a metadata group without a quorum
                failures.put(group, e);
            }
        }
    }

    private void learnAddresses(LocalRecovery recovery) {
        Server self = latestConfiguration(recovery)
                .server(recovery.member())
                .orElseThrow(() -> new InvalidDataException("The replica is not a member of its group."));
        if (lost.contains(self)) {
            throw new IllegalArgumentException(
                    "--lost names " + self.address() + ", whose data this is; name only other hosts");
        }
        ownAddress = self.address();
        for (Configuration configuration : recovery.configurations()) {
            configuration.servers().forEach(server -> knownHosts.add(server.address()));
        }
    }

    private Outcome process(Action action, LocalRecovery recovery) throws IOException {
        Configuration members = action == Action.DONE ? previousConfiguration(recovery) : latestConfiguration(recovery);
        if (action == Action.RECOVER) {
            recovery.checkStateIsAccepted(); // throws for a diverged state, so that even a plan reports it
            if (request.skipsCopy()) {
                recovery.skipCopy();
            }
            request.advance().accept(recovery);
            if (!isConfirmed) {
                recovery.checkAdvance();
            }
            bytesToCopy += recovery.bytesToCopy();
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
        Configuration members = latestConfiguration(recovery);
        Configuration previous = previousConfiguration(recovery);
        if (recovery.isAlreadyRecovered() && !previous.isEmpty() && lost.breakQuorumOf(previous)) {
            return Action.DONE;
        }
        Action action = decide(lost, request.includesShared(), members, ownAddress);
        boolean isExcepted = action != Action.KEEP && request.except().contains(group);
        return isExcepted ? Action.EXCEPTED : action;
    }

    private static Configuration latestConfiguration(LocalRecovery recovery) {
        return configuration(recovery, /* changesAgo= */ 0);
    }

    private static Configuration previousConfiguration(LocalRecovery recovery) {
        return configuration(recovery, /* changesAgo= */ 1);
    }

    private static Configuration configuration(LocalRecovery recovery, int changesAgo) {
        int position = recovery.configurations().size() - 1 - changesAgo;
        return position < 0 ? Configuration.EMPTY : recovery.configurations().get(position);
    }

    /**
     * Chooses the action for a group on the host with the address {@code self}. All survivors sort the candidates
     * alike, so only the first one recovers the group.
     */
    static Action decide(LostHosts lost, boolean includesShared, Configuration members, String self) {
        if (!lost.breakQuorumOf(members)) {
            return Action.KEEP;
        }
        List<String> candidates = lost.candidatesIn(members);
        boolean isOneOfSeveral = candidates.size() > 1 && candidates.contains(self);
        if (isOneOfSeveral && !includesShared) {
            return Action.SHARED;
        }
        return candidates.get(0).equals(self) ? Action.RECOVER : Action.ELSEWHERE;
    }

    public long count(Action action) {
        return outcomes.values().stream()
                .filter(outcome -> outcome.action() == action)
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

    /** Returns the least disk space that the copies of all recovered replicas need. */
    public long bytesToCopy() {
        return bytesToCopy;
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
