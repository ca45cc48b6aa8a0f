package dev.pando.runtime.catalog;

import dev.pando.core.Event;
import dev.pando.core.Outcome;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.format.MachineIds;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.Rejections;
import dev.pando.runtime.context.SeedWriteGate;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.runtime.peer.ProtocolLevelManager;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the catalog of state machines in the cluster's configuration. The leader adds a state machine once every
 * member has registered it, and withdraws one that was never used when a member comes back without it. At protocol
 * level 1 there is no catalog; the leader derives the first one from its log and snapshot. Runs on the node's event
 * loop.
 *
 * <p>A witness has no state machines, so it changes neither the catalog nor a version while it leads.
 */
public final class CatalogManager implements ProtocolLevelManager.Catalog {
    private final NodeContext node;
    private final MachineRegistry registry;
    private final MemberRegistrations members;
    private final MachineVersions versions;
    private final LogUsage usage;
    private final SeedWriteGate seedGate;
    private final NodeMonitor monitor;

    private final StartState startState;

    /** The applied index when this leader first considered the level in {@link #derivingTerm}. */
    private long derivingIndex;

    private long derivingTerm;

    /** Why the last attempt to derive the first catalog has failed, with the remedy; null if it only has to wait. */
    private @Nullable String obstacleToCatalog;

    private String lastWarning = "";

    private boolean isAgreeing;

    /** The files with which a state machine starts. All members need the same ones before it enters the catalog. */
    public interface StartState {
        /** Spreads a state machine's start state, and returns whether all members have it. */
        boolean agreeOn(int machine);
    }

    public CatalogManager(
            NodeContext node,
            MachineRegistry registry,
            MemberRegistrations members,
            MachineVersions versions,
            LogUsage usage,
            SeedWriteGate seedGate,
            NodeMonitor monitor,
            StartState startState) {
        this.startState = startState;
        this.node = node;
        this.registry = registry;
        this.members = members;
        this.versions = versions;
        this.usage = usage;
        this.seedGate = seedGate;
        this.monitor = monitor;
    }

    /** Returns false while a state machine waits for the members to agree on its start state. */
    public boolean isIdle() {
        return !isAgreeing;
    }

    public void tick() {
        isAgreeing = false;
        if (node.config().isWitness()) {
            return;
        }
        boolean staysRaw = registry.isRaw() && node.configuration().machines().isEmpty();
        if (staysRaw
                || !node.isLeader()
                || node.configuration().level() < ProtocolLevel.BASELINE
                || !node.hasAppliedOwnTerm()) {
            return;
        }
        List<CatalogEntry> current = node.configuration().machines();
        List<CatalogEntry> wanted = versions.activate(wanted(current));
        if (!wanted.equals(current)) {
            node.request(id -> new Event.SetCatalog(id, wanted), outcome -> {
                // The next tick retries the change. It is impossible only if the catalog is full.
                if (outcome instanceof Outcome.Refused refused && refused.reason() == Outcome.Reason.IMPOSSIBLE) {
                    warnOnce("A state machine cannot be added. " + refused.detail());
                }
            });
        }
    }

    private boolean hasCatalog() {
        return node.configuration().level() >= FeatureLevel.MACHINE_CATALOG;
    }

    private List<CatalogEntry> wanted(List<CatalogEntry> current) {
        if (current.isEmpty() && usage.hasRawEntries()) {
            return current;
        }
        List<CatalogEntry> wanted = new ArrayList<>(current);
        wanted.removeIf(this::isRolledBack);
        Set<String> listed = wanted.stream().map(CatalogEntry::name).collect(Collectors.toSet());
        for (CatalogEntry own : registry.asCatalog()) {
            if (!listed.contains(own.name()) && !hasIdOf(own, wanted) && members.doAllHave(own)) {
                boolean isAgreed = startState.agreeOn(MachineIds.of(own.name()));
                if (isAgreed) {
                    wanted.add(own);
                } else {
                    isAgreeing = true;
                }
            }
        }
        // An empty catalog makes the log raw, which is possible only if nothing in it is for state machines.
        boolean isImpossible = wanted.isEmpty() && (usage.hasCommands() || usage.hasSnapshot());
        return isImpossible ? current : wanted.stream().sorted().toList();
    }

    private boolean isRolledBack(CatalogEntry entry) {
        return !entry.isRetired()
                && members.anyLacking(entry).isPresent()
                && usage.coversSnapshot()
                && !usage.isUsed(MachineIds.of(entry.name()));
    }

    private static boolean hasIdOf(CatalogEntry entry, List<CatalogEntry> catalog) {
        int id = MachineIds.of(entry.name());
        return catalog.stream().anyMatch(other -> MachineIds.of(other.name()) == id);
    }

    /** Returns the catalog for a higher protocol level, or null if it cannot be derived yet. Called on the leader. */
    @Override
    public @Nullable List<CatalogEntry> forHigherLevel() {
        List<CatalogEntry> catalog = currentOrDerived();
        return catalog == null ? null : versions.activate(catalog);
    }

    private @Nullable List<CatalogEntry> currentOrDerived() {
        if (hasCatalog()) {
            return node.configuration().machines();
        }
        obstacleToCatalog = null;
        if (!node.hasAppliedOwnTerm()) {
            return null;
        }
        if (derivingTerm != node.term()) {
            derivingTerm = node.term();
            derivingIndex = node.appliedIndex();
        }
        MachineProgress progress = usage.progress();
        if (progress != null && progress.appliedIndex() < derivingIndex) {
            return null;
        }
        List<CatalogEntry> derived = registry.asCatalog().stream()
                .filter(own -> usage.isUsed(MachineIds.of(own.name())) || members.doAllHave(own))
                .toList();
        String obstacle = obstacleTo(derived, progress);
        if (obstacle != null) {
            obstacleToCatalog = "The cluster accepts no writes while it stays at protocol level 1, because its state"
                    + " machines are unclear. " + obstacle;
            warnOnce(obstacleToCatalog);
        }
        return obstacle == null && members.unknown().isEmpty() ? derived : null;
    }

    /** Returns what an operator must do before this leader can raise the protocol level; null if nothing. */
    public @Nullable String obstacleToLevel() {
        return hasCatalog() ? null : obstacleToCatalog;
    }

    private void warnOnce(String warning) {
        if (!warning.equals(lastWarning)) {
            lastWarning = warning;
            monitor.warn(warning);
        }
    }

    /** A catalog is permanent, so none is recorded while a member or the log contradicts it. */
    private @Nullable String obstacleTo(List<CatalogEntry> derived, @Nullable MachineProgress progress) {
        if (!members.unknown().isEmpty()) {
            return members.unknown().stream()
                    .filter(server -> !node.isResponsive(server.id()))
                    .map(server -> "The member at " + server.address() + " is unreachable, so it has not stated its"
                            + " own. Start that member, or remove it if it is lost.")
                    .findFirst()
                    .orElse(null);
        }
        boolean acceptsMixedLog = node.config().options().acceptsMixedLog();
        Optional<Server> disagreeing = members.anyDisagreeing(registry.isRaw())
                .or(() -> derived.stream()
                        .flatMap(entry -> members.anyWithOtherKind(entry).stream())
                        .findFirst());
        if (disagreeing.isPresent()) {
            return "The member at " + disagreeing.get().address() + " has other state machines than the leader."
                    + " Register the same state machines on all members.";
        }
        if (progress == null) {
            return usage.hasCommands() && !acceptsMixedLog
                    ? "The log holds commands, but no member has state machines. Register them, or set"
                            + " RaftOptions.acceptMixedLog (--accept-mixed-log) to keep the log raw."
                    : null;
        }
        return derived.isEmpty()
                ? "No state machine is registered on all members."
                : progress.haltMessage(acceptsMixedLog);
    }

    /** Returns whether a member is known to lack a state machine that the cluster uses, and so should not lead. */
    public boolean lacksUsedMachine(MemberId member) {
        return node.configuration().machines().stream()
                .anyMatch(entry -> !entry.isRetired()
                        && members.lacks(member, entry)
                        && usage.isUsed(MachineIds.of(entry.name())));
    }

    /** Returns why a server that is not a member yet may not join, or null if it may. */
    public Packet.@Nullable Refusal checkJoin(Packet.Join join) {
        if (join.server().isWitness()) {
            return null;
        }
        List<Packet.MachineRef> offered = join.machines();
        if (offered == null) { // the request only reports a member's address
            return Rejections.busy("The request does not state the joining member's state machines; retry.");
        }
        boolean isRaw = hasCatalog() ? node.configuration().machines().isEmpty() : registry.isRaw();
        List<CatalogEntry> required = hasCatalog()
                ? node.configuration().machines()
                : registry.asCatalog().stream()
                        .filter(own -> offered.isEmpty() || usage.isUsed(MachineIds.of(own.name())))
                        .toList();
        String mismatch;
        if (isRaw) {
            // While every member has state machines that wait to be listed, a joining member may have them too.
            mismatch = offered.isEmpty() || members.anyDisagreeing(false).isEmpty() ? null : Mismatches.rawLog(offered);
        } else {
            mismatch = Mismatches.lacking(required, offered);
            if (mismatch != null && offered.isEmpty()) {
                mismatch += " If this member is meant to be a witness, start it with witness() (--witness) instead.";
            }
        }
        if (mismatch == null) {
            mismatch = MachineRegistry.outdated(required, offered);
        }
        if (mismatch != null) {
            return Rejections.invalid(mismatch);
        }
        return null;
    }

    /** Returns why a state machine cannot be retired, or null if it can be or already is. */
    public Packet.@Nullable Refusal checkRetirement(String name) {
        if (node.config().isWitness()) {
            return Rejections.busy(
                    "The leader is a witness, which retires no state machine. Retry once a full member leads.");
        }
        if (node.configuration().machine(name).isPresent()) {
            return usage.isHalted() ? null : seedGate.rejection(); // no second voter can join during a halt
        }
        String why = hasCatalog()
                ? "The cluster has no such state machine. "
                        + Mismatches.listing(node.configuration().machines())
                : Objects.requireNonNullElse(
                        obstacleToCatalog, "The cluster is still at protocol level 1. Retry shortly.");
        return Rejections.invalid(why);
    }

    /** Returns the current catalog with one state machine retired. */
    public List<CatalogEntry> withRetired(String name) {
        return node.configuration().machines().stream()
                .map(entry -> entry.name().equals(name)
                        ? new CatalogEntry(name, entry.kind(), true, entry.version(), entry.seed())
                        : entry)
                .toList();
    }
}
