package dev.pando.runtime.catalog;

import dev.pando.MachinesStatus;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.MachinesStatus.Versions;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.evolution.CommandRandom;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.peer.PeerConnections;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * During a rolling upgrade, members run different code. Each member <em>declares</em> the highest version of a state
 * machine that its code supports. The leader <em>activates</em> a version by recording it in the catalog, which is the
 * list of state machines in the cluster's configuration. Commands may then use that version.
 *
 * <p>This class decides for the {@link CatalogManager} which version to activate: the lowest that the members declare.
 * Learners and read replicas count, but witnesses do not. An unreachable member prevents every activation, because it
 * may return with other code. So does a member that fails the {@link ActivationCheck}. Runs on the node's event loop.
 *
 * <p>A quorum is not enough, because a member that cannot apply entries cannot serve its callers.
 */
public final class MachineVersions {
    private final NodeContext node;
    private final MemberRegistrations members;
    private final ActivationCheck check;
    private final PeerConnections peers;

    /** This member's state machines that declare a version. */
    private final List<Packet.MachineRef> declared;

    public MachineVersions(
            NodeContext node,
            MachineRegistry registry,
            MemberRegistrations members,
            ActivationCheck check,
            PeerConnections peers) {
        this.node = node;
        this.members = members;
        this.check = check;
        this.peers = peers;
        this.declared =
                registry.refs().stream().filter(own -> own.version() > 0).toList();
    }

    /** Returns a catalog with the versions and random seeds that the leader can record. */
    List<CatalogEntry> activate(List<CatalogEntry> catalog) {
        return catalog.stream().map(this::activate).toList();
    }

    private CatalogEntry activate(CatalogEntry entry) {
        if (entry.isRetired()) {
            return entry;
        }
        int agreed = agreed(entry);
        int version = check.awaitsMigration(entry, agreed) ? entry.version() : agreed;
        return new CatalogEntry(
                entry.name(), entry.kind(), /* isRetired= */ false, version, CommandRandom.seedOf(node.cluster()));
    }

    /**
     * Returns the version that all members are known to run, which is at least the active one. Called on the leader.
     */
    int agreed(CatalogEntry entry) {
        int commonVersion = MachineRegistry.versionIn(declared, entry.name());
        if (commonVersion > entry.version()) {
            for (Server server : node.configuration().fullMembers()) {
                commonVersion = Math.min(commonVersion, confirmedVersion(server.id(), entry.name()));
            }
        }
        boolean isDue = commonVersion > entry.version() && check.haveAllReplayed(entry.name());
        return isDue ? commonVersion : entry.version();
    }

    /** Returns the version that a member declares. A member that is unreachable or halted counts with 0. */
    private int confirmedVersion(MemberId member, String name) {
        return isReachable(member) && !check.isHalted(member) ? members.versionOf(member, name) : 0;
    }

    private boolean isReachable(MemberId member) {
        return member.equals(node.self()) || (peers.isOpen(member) && (!node.isLeader() || node.isResponsive(member)));
    }

    /** Returns the version that no later leader can undo. */
    int committed(String name) {
        List<CatalogEntry> catalog = committedCatalog();
        for (int i = 0; i < catalog.size(); i++) { // runs for each command, so it allocates no iterator
            if (catalog.get(i).name().equals(name)) {
                return catalog.get(i).version();
            }
        }
        return 0;
    }

    private List<CatalogEntry> committedCatalog() {
        return node.core().committedConfiguration().configuration().machines();
    }

    /**
     * Returns whether a command should wait for a declared version. That version is either about to be committed, or
     * may have been committed without this member's knowledge. In the first case, the call starts the wait's timeout.
     */
    boolean isActivationImminent() {
        if (!node.hasAppliedOwnTerm() || node.core().leader() == null) {
            return declared.stream().anyMatch(this::awaitsActivation);
        }
        if (!isAnyDeclaredByAll()) {
            return false;
        }
        return check.continueWait();
    }

    /** Returns whether all members declare a version that is not active yet. */
    private boolean isAnyDeclaredByAll() {
        return declared.stream().anyMatch(this::isDeclaredByAll);
    }

    private boolean isDeclaredByAll(Packet.MachineRef declaration) {
        return awaitsActivation(declaration) && awaitedMembers(declaration).isEmpty();
    }

    /** Returns whether the leader must stay awake to activate a version. */
    public boolean needsTicks() {
        return declared.stream().anyMatch(own -> isDeclaredByAll(own) && !awaitsOnlyMigration(own));
    }

    /**
     * Returns whether only a transactional service's migration delays a version's activation, which then needs no
     * ticks. A running migration keeps its leader awake by itself, and a failed one is not retried in this term.
     */
    private boolean awaitsOnlyMigration(Packet.MachineRef declaration) {
        int version = declaration.version();
        return node.configuration()
                .machine(declaration.name())
                .filter(entry -> check.awaitsMigration(entry, version) && agreed(entry) == version)
                .isPresent();
    }

    /** Returns whether a declared version is above the active one, and its state machine is not retired. */
    private boolean awaitsActivation(Packet.MachineRef declaration) {
        return declaration.version() > committed(declaration.name()) && !isRetired(declaration.name());
    }

    private boolean isRetired(String name) {
        return node.configuration()
                .machine(name)
                .filter(CatalogEntry::isRetired)
                .isPresent();
    }

    /** Returns the members that have not confirmed a declared version. */
    private List<MemberId> awaitedMembers(Packet.MachineRef declaration) {
        return node.configuration().fullMembers().stream()
                .map(Server::id)
                .filter(member -> confirmedVersion(member, declaration.name()) < declaration.version())
                .toList();
    }

    /** Returns the versions by name, without the state machines that have none. */
    public Map<String, Versions> status() {
        Map<String, Versions> byName = new TreeMap<>();
        for (CatalogEntry entry : committedCatalog()) {
            if (entry.version() > 0) {
                byName.put(entry.name(), new Versions(/* supported= */ 0, entry.version(), List.of()));
            }
        }
        for (Packet.MachineRef own : declared) {
            List<MemberId> awaited = awaitsActivation(own) ? awaitedMembers(own) : List.of();
            byName.put(own.name(), new Versions(own.version(), committed(own.name()), awaited));
        }
        for (Packet.MachineRef newest : members.newest()) {
            Versions own = byName.getOrDefault(newest.name(), Versions.NONE);
            boolean areOnlyOthersUpgraded = own.supported() <= own.active() && awaitsActivation(newest);
            if (areOnlyOthersUpgraded) {
                byName.put(newest.name(), new Versions(own.supported(), own.active(), awaitedMembers(newest)));
            }
        }
        return byName.isEmpty() ? Map.of() : byName;
    }

    /** Adds the result of {@link #status} to the status of the state machines. Called by any thread. */
    public static MachinesStatus addTo(MachinesStatus status, Map<String, Versions> versions) {
        if (versions.isEmpty()) {
            return status;
        }
        List<MachineStatus> details = status.details().stream()
                .map(machine -> new MachineStatus(
                        machine.name(),
                        machine.kind(),
                        machine.state(),
                        machine.haltedIndex(),
                        machine.trouble(),
                        versions.getOrDefault(machine.name(), Versions.NONE),
                        machine.remedy()))
                .toList();
        return new MachinesStatus(status.appliedIndex(), status.haltedIndex(), status.trouble(), details);
    }
}
