package dev.pando.runtime.catalog;

import dev.pando.MachinesStatus;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.MachinesStatus.Versions;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.CatalogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.evolution.CommandRandom;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * Decides which version of each state machine the cluster can activate: the lowest that its members support. Learners
 * and read replicas count, but witnesses do not. An unreachable member holds every version back, because it may return
 * with other code. So does one that fails the {@link ActivationCheck}. Runs on the node's event loop.
 */
public final class MachineVersions {
    private final NodeContext node;
    private final MemberRegistrations members;
    private final ActivationCheck check;
    private final ToIntFunction<MemberId> connectionLevels;

    /** This member's state machines that declare a version. */
    private final List<Packet.MachineRef> declared;

    /** @param connectionLevels returns the protocol level of the connection to a member, or 0 if there is none */
    public MachineVersions(
            NodeContext node,
            MachineRegistry registry,
            MemberRegistrations members,
            ActivationCheck check,
            ToIntFunction<MemberId> connectionLevels) {
        this.node = node;
        this.members = members;
        this.check = check;
        this.connectionLevels = connectionLevels;
        this.declared =
                registry.refs().stream().filter(own -> own.version() > 0).toList();
    }

    /** Returns a catalog with the versions and seeds that the leader can record at a protocol level. */
    List<CatalogEntry> activate(List<CatalogEntry> catalog, int level) {
        return level < FeatureLevel.MACHINE_VERSIONS
                ? catalog
                : catalog.stream().map(this::activate).toList();
    }

    private CatalogEntry activate(CatalogEntry entry) {
        if (entry.isRetired()) {
            return entry;
        }
        int common = MachineRegistry.versionIn(declared, entry.name());
        if (common > entry.version()) {
            for (Server server : node.configuration().fullMembers()) {
                common = Math.min(common, confirmedVersion(server.id(), entry.name()));
            }
        }
        boolean isDue = common > entry.version() && check.haveAllReplayed(entry.name());
        int version = isDue ? common : entry.version();
        return new CatalogEntry(entry.name(), entry.kind(), false, version, CommandRandom.seedOf(node.cluster()));
    }

    private int confirmedVersion(MemberId member, String name) {
        return canActivateOn(member) && !check.isHalted(member) ? members.versionOf(member, name) : 0;
    }

    private boolean canActivateOn(MemberId member) {
        if (member.equals(node.self())) {
            return node.configuration().level() >= FeatureLevel.MACHINE_VERSIONS
                    || node.config().automaticLevel() >= FeatureLevel.MACHINE_VERSIONS;
        }
        return connectionLevels.applyAsInt(member) >= FeatureLevel.MACHINE_VERSIONS
                && (!node.isLeader() || node.isResponsive(member));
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

    /** Returns whether a declared version is about to be committed, or may have been without this member's knowledge. */
    boolean isActivationImminent() {
        if (!node.hasAppliedOwnTerm() || node.core().leader() == null) {
            return declared.stream().anyMatch(this::isAhead);
        }
        if (!isAnyDeclaredByAll()) {
            return false;
        }
        return check.continueWait();
    }

    /** Returns whether an inactive version waits at most for the members' replays. */
    public boolean isAnyDeclaredByAll() {
        return declared.stream().anyMatch(own -> isAhead(own) && awaited(own).isEmpty());
    }

    private boolean isAhead(Packet.MachineRef own) {
        return own.version() > committed(own.name())
                && node.configuration()
                        .machine(own.name())
                        .filter(CatalogEntry::isRetired)
                        .isEmpty();
    }

    private List<MemberId> awaited(Packet.MachineRef own) {
        return node.configuration().fullMembers().stream()
                .map(Server::id)
                .filter(member -> confirmedVersion(member, own.name()) < own.version())
                .toList();
    }

    /** Returns the versions by name, without the state machines that have none. */
    public Map<String, Versions> status() {
        Map<String, Versions> byName = new TreeMap<>();
        for (CatalogEntry entry : committedCatalog()) {
            if (entry.version() > 0) {
                byName.put(entry.name(), new Versions(0, entry.version(), List.of()));
            }
        }
        for (Packet.MachineRef own : declared) {
            List<MemberId> awaited = isAhead(own) ? awaited(own) : List.of();
            byName.put(own.name(), new Versions(own.version(), committed(own.name()), awaited));
        }
        for (Packet.MachineRef newest : members.newest()) {
            Versions own = byName.getOrDefault(newest.name(), Versions.NONE);
            if (own.supported() <= own.active() && isAhead(newest)) { // only other members have been upgraded
                byName.put(newest.name(), new Versions(own.supported(), own.active(), awaited(newest)));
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
