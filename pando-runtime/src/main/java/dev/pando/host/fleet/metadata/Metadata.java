package dev.pando.host.fleet.metadata;

import dev.pando.NotDoneException;
import dev.pando.OverloadedException;
import dev.pando.core.membership.ClusterId;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What a fleet has recorded about its hosts, groups and operations: the state of its metadata group. Only
 * {@link MetadataMachine} changes the collections. All other code gets a copy, which any thread may read.
 *
 * <p>A group name can have several Raft clusters, for example after a recovery. The cluster that clients may use is the
 * name's <em>owner</em>, and the others are <em>orphans</em>. The {@linkplain dev.pando.host.fleet.metadata package
 * comment} defines the other terms.
 *
 * <p>The {@link Ledger} records past deletions and recoveries. A <em>tombstone</em> is its entry for a deleted cluster.
 *
 * @param index the log index of the last command
 * @param term the term of the latest controller
 * @param removals a counter that grows whenever clusters are deleted or abandoned
 * @param lineage the fleet's id, and its history of merges and rebuilds
 * @param hosts by address, sorted
 * @param groups the clusters of each name, sorted by name
 * @param bindings the clusters that are being created. No caller can use them yet
 * @param imported the clusters that the fleet has recorded without having issued their ids, including deleted ones
 * @param operations by token. The ended operations are in the order in which they ended
 * @param ledger empty until the metadata group has reached protocol level 4
 */
public record Metadata(
        long index,
        long term,
        long removals,
        Lineage lineage,
        Map<String, HostRecord> hosts,
        Map<String, List<GroupRecord>> groups,
        Map<ClusterId, Command.Bind> bindings,
        Set<ClusterId> imported,
        Map<Long, OperationRecord> operations,
        @Trailing Optional<Ledger> ledger) {

    public static final Metadata EMPTY = new Metadata(
            0,
            0,
            0,
            Lineage.of(ClusterId.UNKNOWN, false, List.of()),
            Map.of(),
            Map.of(),
            Map.of(),
            Set.of(),
            Map.of(),
            Optional.empty());

    /** Returns the clusters of a name, including orphans. */
    public List<GroupRecord> named(String name) {
        return groups.getOrDefault(name, List.of());
    }

    /** Returns the clusters of a name that clients may use: normally one, or none. */
    public List<GroupRecord> active(String name) {
        return named(name).stream().filter(group -> !group.isOrphan()).toList();
    }

    public Optional<GroupRecord> find(String name, ClusterId cluster) {
        return named(name).stream()
                .filter(group -> group.cluster().equals(cluster))
                .findFirst();
    }

    public Stream<GroupRecord> allGroups() {
        return groups.values().stream().flatMap(List::stream);
    }

    /** Returns whether a cluster is, or ever was, the fleet's. */
    public boolean hasRegistered(ClusterId cluster) {
        return lineage.hasIssued(cluster) || imported.contains(cluster);
    }

    /**
     * Returns whether the fleet has deleted or abandoned a cluster. A tombstone proves that. If some deletions have no
     * tombstone, this method infers a deletion when a cluster was once registered and is no longer listed. That
     * inference is wrong if the metadata was restored from an old disk.
     *
     * <p>A caller that acts on the result needs a state from a linearizable read that began after the caller saw the
     * cluster. An earlier state may be older than the cluster.
     */
    public boolean isDeleted(String name, ClusterId cluster) {
        boolean mayLackTombstones = ledger.filter(Ledger::isComplete).isEmpty();
        boolean isInferred = mayLackTombstones && hasRegistered(cluster);
        return (hasTombstone(cluster) || isInferred) && !isListed(name, cluster);
    }

    private boolean isListed(String name, ClusterId cluster) {
        return bindings.containsKey(cluster) || find(name, cluster).isPresent();
    }

    /** Returns whether a running operation is deleting a cluster's files. */
    public boolean isBeingDeleted(ClusterId cluster) {
        return running()
                .map(OperationRecord::goal)
                .anyMatch(goal -> goal.deletes() && goal.clusters().contains(cluster));
    }

    public boolean hasTombstone(ClusterId cluster) {
        return ledger.isPresent() && ledger.get().tombstones().contains(cluster);
    }

    /** Returns whether a cluster must be imported: the fleet has neither its record nor a sign of its deletion. */
    public boolean isUnknown(String name, ClusterId cluster) {
        return !cluster.equals(ClusterId.UNKNOWN) && !isListed(name, cluster) && !isDeleted(name, cluster);
    }

    /** Returns the ids of a name's {@link #active} clusters. */
    public List<ClusterId> owners(String name) {
        return active(name).stream().map(GroupRecord::cluster).toList();
    }

    /** Returns the clusters that have lost a name: its orphans, and the predecessors of its owners. */
    public List<ClusterId> superseded(String name) {
        List<ClusterId> owners = owners(name);
        Stream<ClusterId> recorded = named(name).stream().map(GroupRecord::cluster);
        Stream<ClusterId> predecessors = owners.stream().flatMap(owner -> successionOf(owner).predecessors().stream());
        return Stream.concat(recorded, predecessors)
                .filter(cluster -> !owners.contains(cluster))
                .distinct()
                .toList();
    }

    public Succession successionOf(ClusterId cluster) {
        return ledger.map(Ledger::successions)
                .map(successions -> successions.get(cluster))
                .orElse(Succession.NONE);
    }

    /**
     * Returns whether a claim shows an adoption that this state has missed. That happens if an operator adopted an
     * orphan, and the fleet was then rebuilt from metadata older than the adoption. The cluster is an orphan here, but
     * the owner in the claim.
     *
     * <p>An adoption that this fleet saw, and later reversed, does not count. It is still in the orphan's succession.
     *
     * <p>A <em>claim</em> is a host's request to record a cluster. An <em>adoption</em> makes an orphan the owner.
     */
    public boolean hasMissedAdoption(Command.Claim claim) {
        GroupRecord group = claim.group();
        Succession theirs = claim.succession();
        Succession ours = successionOf(group.cluster());
        boolean isOrphan = find(group.name(), group.cluster())
                .filter(GroupRecord::isOrphan)
                .isPresent();
        boolean wasAdopted = !group.isOrphan()
                && theirs.hasServed()
                && !theirs.predecessors().isEmpty();
        boolean isRecorded = ours.hasServed() && ours.predecessors().containsAll(theirs.predecessors());
        return isOrphan && wasAdopted && !isRecorded;
    }

    public Origin origin() {
        return ledger.map(Ledger::origin).orElse(Origin.NONE);
    }

    /** Returns whether the host at an address was removed, or was missing at a rebuild and has not returned. */
    public boolean isGivenUp(String address) {
        HostRecord host = hosts.get(address);
        if (host == null) {
            return true;
        }
        return !host.isEnrolled() && ledger.isPresent() && ledger.get().listsAsLost(address);
    }

    /** Returns whether all recorded members of a group are on hosts that were given up. */
    public boolean isLost(GroupRecord group) {
        return !group.members().isEmpty() && group.hosts().stream().allMatch(this::isGivenUp);
    }

    /** Returns whether the fleet has groups and has finished forming, so that it merges only on request. */
    public boolean isEstablished() {
        boolean hasCreatedGroups = allGroups().anyMatch(group -> lineage.hasIssued(group.cluster()));
        boolean hasFormed =
                lineage.isRebuilt() || hasCreatedGroups || whyIncomplete().isEmpty();
        return !groups.isEmpty() && hasFormed;
    }

    /**
     * Throws if this fleet must not merge into another without an operator's request. Below protocol level 4, the state
     * machine skips this check, and only the host that submits the command makes it.
     */
    public void checkMayDissolveInto(Lineage into) {
        lineage.checkHasNotAbsorbed(into);
        if (isEstablished() && !lineage.isDissolved()) {
            throw lineage.notMerged(into, Lineage.ESTABLISHED);
        }
    }

    /** Returns the names that have an orphan, a conflict, or a cluster that has replaced another or left the trash. */
    public List<String> contestedNames() {
        return groups.values().stream()
                .filter(this::isContested)
                .map(clusters -> clusters.get(0).name())
                .toList();
    }

    private boolean isContested(List<GroupRecord> clusters) {
        GroupRecord first = clusters.get(0);
        return clusters.size() > 1
                || first.isOrphan()
                || hasTombstone(first.cluster())
                || !successionOf(first.cluster()).predecessors().isEmpty();
    }

    /** Returns the state with only some names, and with no operations but the running restores. */
    public Metadata excerpt(Collection<String> names) {
        Map<String, List<GroupRecord>> selected = new TreeMap<>();
        names.forEach(name -> selected.put(name, named(name)));
        Map<Long, OperationRecord> restores = new LinkedHashMap<>();
        running()
                .filter(operation -> operation.goal().kind() == Goal.Kind.RESTORE)
                .forEach(restore -> restores.put(restore.token(), restore));
        return new Metadata(index, term, removals, lineage, hosts, selected, bindings, Set.of(), restores, ledger);
    }

    public Stream<OperationRecord> running() {
        return operations.values().stream().filter(OperationRecord::isRunning);
    }

    public boolean isRunning(long token) {
        OperationRecord operation = operations.get(token);
        return operation != null && operation.isRunning();
    }

    /** Returns the operation with this id or token. Ids are positive and tokens are negative, so they cannot clash. */
    public OperationRecord operation(long reference) {
        return operations.values().stream()
                .filter(operation -> operation.id() == reference || operation.token() == reference)
                .findFirst()
                .orElseThrow(() -> new NotDoneException(
                        "The fleet has no operation " + reference + ", or has forgotten it. List the operations."));
    }

    /** @throws OverloadedException if the operation with this token is new, and too many are running */
    public void requireCapacity(long token) {
        if (operations.containsKey(token)) {
            return;
        }
        long runningCount = running().count();
        int runningSize = running().mapToInt(OperationChanges::size).sum();
        if (runningCount >= OperationChanges.MAX_RUNNING || runningSize >= OperationChanges.MAX_SIZE) {
            throw new OverloadedException(
                    "The fleet is running too many operations. Retry when some have ended, or cancel some.");
        }
    }

    public boolean isDrained(String host) {
        HostRecord found = hosts.get(host);
        return found != null && found.isDrained();
    }

    /** Returns an error message if some hosts have not reported their groups yet; otherwise an empty string. */
    public String whyIncomplete() {
        List<String> awaited = hosts.values().stream()
                .filter(HostRecord::isAwaited)
                .map(HostRecord::address)
                .toList();
        return awaited.isEmpty()
                ? ""
                : "The fleet has not imported the groups of " + String.join(", ", awaited)
                        + ", so it cannot tell which names are free. Start or upgrade each such host. If one"
                        + " is permanently lost, remove it with " + Remedy.REMOVE_HOST.text() + ".";
    }

    Metadata copy() {
        return new Metadata(
                index,
                term,
                removals,
                lineage,
                new TreeMap<>(hosts),
                new TreeMap<>(groups),
                new LinkedHashMap<>(bindings),
                new LinkedHashSet<>(imported),
                new LinkedHashMap<>(operations),
                ledger.map(Ledger::copy));
    }

    /** Shares the collections with this state. */
    Metadata with(long newIndex, long newTerm, long newRemovals, Lineage newLineage) {
        return new Metadata(
                newIndex, newTerm, newRemovals, newLineage, hosts, groups, bindings, imported, operations, ledger);
    }

    /** Shares the collections with this state. */
    Metadata withLedger(Ledger changed) {
        return new Metadata(
                index, term, removals, lineage, hosts, groups, bindings, imported, operations, Optional.of(changed));
    }
}
