package dev.pando.runtime.catalog;

import static dev.pando.runtime.context.Rejections.busy;
import static dev.pando.runtime.context.Rejections.invalid;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.Failures;
import dev.pando.internal.LongMap;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.call.MachineCall;
import dev.pando.internal.command.Commands;
import dev.pando.internal.format.MachineIds;
import dev.pando.internal.format.MachineKinds;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.internal.format.RejectionMarks;
import dev.pando.internal.service.LevelAwareCodec;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.health.ClusterHealth;
import dev.pando.runtime.health.HaltLimit;
import dev.pando.runtime.health.SkipCheck;
import dev.pando.runtime.peer.ProtocolLevelManager;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Refusal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a payload may enter the log: its state machine must be usable, and it must be decodable. Runs on the
 * node's event loop, where it calls the application's codecs.
 */
public final class CommandValidator {
    /** The codecs that accept any bytes, so that decoding would only cost a copy. */
    private static final Set<Class<?>> TOTAL_CODECS =
            Set.of(Codec.bytes().getClass(), Codec.buffers().getClass());

    public static final Refusal RAISING = busy("The leader is raising the protocol level; retry.");

    private final NodeContext node;
    private final MachineRegistry registry;
    private final MemberRegistrations members;
    private final LogUsage usage;
    private final HaltLimit haltLimit;
    private final SkipCheck skipCheck;
    private final ProtocolLevelManager levels;
    private final CatalogManager catalog;
    private final MachineVersions versions;
    private final CallTracker calls;
    private final MigrationRecorder migrations;
    private final EvaluatedMachines evaluated;

    /** The catalog that {@link #byId} indexes. */
    private List<CatalogEntry> indexed = List.of();

    private final LongMap<CatalogEntry> byId = new LongMap<>();

    public CommandValidator(
            NodeContext node,
            MachineRegistry registry,
            MemberRegistrations members,
            LogUsage usage,
            ClusterHealth health,
            ProtocolLevelManager levels,
            CatalogManager catalog,
            MachineVersions versions,
            CallTracker calls) {
        this.catalog = catalog;
        this.calls = calls;
        this.levels = levels;
        this.versions = versions;
        this.migrations = new MigrationRecorder(node, usage);
        this.skipCheck = new SkipCheck(node, health);
        this.haltLimit = new HaltLimit(node, health, skipCheck);
        this.evaluated = new EvaluatedMachines(node, registry, usage, versions, haltLimit);
        this.node = node;
        this.registry = registry;
        this.members = members;
        this.usage = usage;
    }

    /** Returns whether validating a state machine's commands runs code that is not Pando's own. */
    public static boolean callsApplication(MachineType<?, ?> type) {
        Class<?> codec = type.commands().getClass();
        return !codec.getNestHost().equals(Codec.class) && !codec.getName().startsWith("dev.pando.recipes.");
    }

    /**
     * Returns whether the leader can append a rejection entry in place of a bad payload. The sender of a raw append
     * learns of that entry only if it states a target.
     */
    public boolean canReplace(int machine, Packet.@Nullable MachineRef target) {
        return (machine != LogUsage.RAW || target != null)
                && !node.configuration().machines().isEmpty();
    }

    /**
     * Checks the state machine that payloads are for.
     *
     * @param machine its id, or 0 for raw entries
     * @param target the name and kind that a client means, or null if they are not stated
     * @param sender the member whose own session the payloads are in; null for a client
     * @return null if the payloads may enter the log; a rejection with the code {@code BUSY} if they may soon
     */
    public @Nullable Refusal checkMachine(int machine, Packet.@Nullable MachineRef target, @Nullable MemberId sender) {
        if (machine != OperatorEntries.MACHINE && mustRaiseLevel()) { // a skip may be what lets the level rise
            String obstacle = catalog.obstacleToLevel();
            return obstacle == null ? RAISING : invalid(obstacle);
        }
        if (machine == LogUsage.RAW) {
            return allowsRawEntries()
                    ? null
                    : invalid(
                            "This cluster's log belongs to its state machines. Submit a command instead of appending.");
        }
        if (machine == OperatorEntries.MACHINE) {
            return sender == null ? invalid(describeOperatorEntry(target)) : null;
        }
        CatalogEntry listed = listed(machine);
        CatalogEntry entry = listed != null ? listed : registered(machine);
        if (entry == null) {
            // A leader that lacks a state machine must not take it away from the members that have it.
            return !hasCatalog() && usage.isUsed(machine)
                    ? null
                    : invalid(describeUnknown(
                            machine, target != null || sender == null ? target : members.find(sender, machine)));
        }
        String problem = checkTarget(entry, target);
        if (problem == null && entry.isRetired()) {
            problem = "State machine '" + entry.name() + "' is retired, and its name cannot be used again.";
        }
        if (problem == null && sender != null && members.lacks(sender, entry)) {
            problem = "The cluster's state machine " + Mismatches.describe(entry.name(), entry.kind())
                    + " is not the one that this member has registered. Correct its name or kind on this member.";
        }
        if (problem != null) {
            return invalid(problem);
        }
        if (listed != null && usage.isUsed(machine) && registry.type(machine) == null && isAnyOtherVoterFit(listed)) {
            return busy("The leader lacks this state machine and is transferring its leadership; retry.");
        }
        boolean isUnlisted = listed == null && hasCatalog();
        return !isUnlisted && usage.isUsed(machine) ? null : checkFirstUse(entry, isUnlisted);
    }

    private boolean mustRaiseLevel() {
        return node.isLeader() && node.configuration().level() < node.config().levelForWrites();
    }

    /** A client's entry for the built-in state machine is a placeholder if it states another target. */
    private String describeOperatorEntry(Packet.@Nullable MachineRef target) {
        if (target == null || target.name().equals(OperatorEntries.NAME)) {
            return "Only a member can skip a command; clients cannot.";
        }
        boolean isKnown =
                target.equals(Packet.MachineRef.RAW) || target.name().equals(listedName(MachineIds.of(target.name())));
        return isKnown ? "The member that received the command did not authorize it." : describeUnknown(0, target);
    }

    /** Returns the name that the catalog has for an id, or null if it has none. */
    public @Nullable String listedName(int machine) {
        CatalogEntry entry = listed(machine);
        return entry == null ? null : entry.name();
    }

    public boolean isRetired(int machine) {
        CatalogEntry entry = listed(machine);
        return entry != null && entry.isRetired();
    }

    private boolean isAnyOtherVoterFit(CatalogEntry entry) {
        return node.configuration().voters().stream()
                .anyMatch(voter -> node.isResponsive(voter.id()) && !members.lacks(voter.id(), entry));
    }

    private boolean allowsRawEntries() {
        if (hasCatalog()) {
            return node.configuration().machines().isEmpty() && (registry.isRaw() || usage.hasRawEntries());
        }
        return registry.isRaw()
                && (!usage.hasCommands() || node.config().options().acceptsMixedLog());
    }

    private @Nullable String checkTarget(CatalogEntry entry, Packet.@Nullable MachineRef target) {
        if (target == null) {
            return null;
        }
        if (!target.name().equals(entry.name())) {
            return describeUnknown(0, target);
        }
        return MachineRegistry.acceptsCall(target.kind(), entry.kind())
                ? null
                : "The cluster's state machine " + Mismatches.describe(entry.name(), entry.kind()) + " is not of kind '"
                        + target.kind() + "'. Check the name, and the type that it is used with.";
    }

    private String describeUnknown(int machine, Packet.@Nullable MachineRef target) {
        List<CatalogEntry> entries = hasCatalog() ? node.configuration().machines() : registry.asCatalog();
        if (entries.isEmpty() && (registry.isRaw() || usage.hasRawEntries())) {
            return "This cluster has no state machines. Its log is raw: append to it instead of submitting a command.";
        }
        return "The cluster has no state machine " + (target == null ? "with id " + machine : "'" + target.name() + "'")
                + ". " + Mismatches.listing(entries)
                + " A state machine is usable once every member has registered it.";
    }

    /** Checks a state machine that has no entry in the log yet, so that members may still lack it. */
    private @Nullable Refusal checkFirstUse(CatalogEntry entry, boolean isUnlisted) {
        if (isUnlisted && node.configuration().machines().isEmpty() && usage.hasRawEntries()) {
            return invalid(describeUnknown(0, null));
        }
        Optional<Server> lacking = members.anyLacking(entry);
        Refusal soon = busy("State machine '" + entry.name() + "' is being added; retry.");
        if (lacking.isPresent()) {
            return !usage.coversSnapshot() ? soon : notUsableYet(entry, lacking.get(), "has not registered it");
        }
        if (!isUnlisted) {
            return null;
        }
        return members.unknown().stream()
                .filter(server -> node.isLeader() && !node.isResponsive(server.id()))
                .map(server -> notUsableYet(entry, server, "is unreachable, so it is not known to have registered it"))
                .findFirst()
                .orElse(soon);
    }

    private static Refusal notUsableYet(CatalogEntry entry, Server member, String why) {
        return invalid("State machine " + Mismatches.describe(entry.name(), entry.kind())
                + " is not usable yet: the member at " + member.address() + " " + why + ".");
    }

    /**
     * Returns why a payload must not enter the log, or null if it may. Its state machine has been checked. May be
     * called from any thread.
     *
     * @param level the cluster's protocol level
     * @param version the state machine's active version
     */
    public @Nullable String checkPayload(int machine, byte[] payload, int level, int version) {
        return checkPayload(machine, payload, level, version, CallTracker.onCallerThread());
    }

    private @Nullable String checkPayload(int machine, byte[] payload, int level, int version, CallTracker tracker) {
        String oversized = node.entryLimit().checkOnLeader(payload.length);
        if (oversized != null) {
            return oversized;
        }
        MachineType<?, ?> type = machine == LogUsage.RAW ? null : registry.type(machine);
        if (type == null || TOTAL_CODECS.contains(type.commands().getClass())) {
            return null;
        }
        tracker.enter(type.name(), MachineCall.DECODE_COMMAND);
        try {
            return checkCommand(type, payload, level, version);
        } catch (Throwable e) { // decoding changes no state, so even an Error fails only this command
            return "State machine '" + type.name() + "' " + RejectionMarks.UNDECODABLE + ", so it was not submitted: "
                    + Failures.describe(e);
        } finally {
            tracker.exit();
        }
    }

    private static <C> @Nullable String checkCommand(MachineType<C, ?> type, byte[] payload, int level, int version) {
        if (type.commands() instanceof LevelAwareCodec<C> aware) {
            aware.checkNew(payload, level);
        }
        C command =
                LevelAwareCodec.decode(type.commands(), ByteBuffer.wrap(payload).asReadOnlyBuffer(), level);
        int requiredLevel = type.commands().requiredProtocolLevel(command);
        if (requiredLevel > level) {
            return Commands.levelTooLow(type.name(), requiredLevel, level);
        }
        int requiredVersion = type.commands().requiredVersion(command);
        return requiredVersion > version ? Commands.versionTooLow(type.name(), requiredVersion, version) : null;
    }

    /** Returns whether a payload is an {@linkplain Codec#isUrgent urgent} command. One that does not decode is not. */
    public boolean isUrgent(int machine, byte[] payload) {
        MachineType<?, ?> type = machine == LogUsage.RAW ? null : registry.type(machine);
        if (type == null || evaluated.contains(machine)) {
            return false;
        }
        try {
            return calls.call(type.name(), MachineCall.DECODE_COMMAND, () -> isUrgent(type.commands(), payload));
        } catch (Throwable e) { // the payload is checked when its turn comes
            return false;
        }
    }

    private static <C> boolean isUrgent(Codec<C> codec, byte[] payload) {
        return codec.isUrgent(codec.decode(ByteBuffer.wrap(payload).asReadOnlyBuffer()));
    }

    /** Returns why this leader must not append a payload to its log as it is now, or null if it may. */
    public @Nullable String checkOnLeader(int machine, byte[] payload) {
        return checkPayload(machine, payload, node.configuration().level(), latestVersion(machine), calls);
    }

    private int latestVersion(int machine) {
        CatalogEntry entry = listed(machine);
        return entry == null ? 0 : entry.version();
    }

    /** Called before the leader appends for a session. */
    public void beforeAppend() {
        levels.tick();
    }

    /** Raises the protocol level if a payload lacks nothing else, and all members support it. Returns whether they do. */
    public boolean raiseLevelFor(int machine, byte[] payload) {
        if (checkPayload(machine, payload, ProtocolLevel.HIGHEST, latestVersion(machine), calls) != null) {
            return false;
        }
        MachineType<?, ?> type = Objects.requireNonNull(registry.type(machine));
        int required;
        try {
            required =
                    calls.call(type.name(), MachineCall.DECODE_COMMAND, () -> requiredLevel(type.commands(), payload));
        } catch (Exception | Error e) { // a codec may fail although it has just succeeded
            return false;
        }
        // A codec that decodes by level can reject a payload that states no higher level.
        if (required <= node.configuration().level()) {
            return false;
        }
        return levels.demand(required);
    }

    private static <C> int requiredLevel(Codec<C> codec, byte[] payload) {
        return codec.requiredProtocolLevel(codec.decode(ByteBuffer.wrap(payload).asReadOnlyBuffer()));
    }

    /**
     * Checks one of this member's own payloads before it gets a sequence number, if the leader could not replace it by a
     * rejection entry. A rejection by the leader would then end the session, and with it the payload's neighbours.
     *
     * @return why the payload must not be sent, or null if it may
     */
    public @Nullable String checkBeforeSending(int machine, byte[] payload) {
        if (haltLimit.rejects(machine)) {
            return HaltLimit.MESSAGE;
        }
        MachineType<?, ?> type = registry.type(machine);
        int declared = type == null ? 0 : type.version();
        int version = type == null || declared == 0 ? 0 : versions.committed(type.name());
        if (node.committedLevel() >= FeatureLevel.REJECTION_ENTRIES && canReplace(machine, null)) {
            // A leader with older code may decode a new command without noticing that it is new.
            return version < declared ? checkPayload(machine, payload, ProtocolLevel.HIGHEST, version, calls) : null;
        }
        Refusal rejection = checkMachine(machine, null, node.self());
        return rejection != null && rejection.code() == Refusal.Code.INVALID
                ? rejection.detail()
                : checkPayload(machine, payload, ProtocolLevel.HIGHEST, version, calls);
    }

    /** Returns whether a protocol level or a state machine's version is about to be committed. */
    public boolean isLevelPending() {
        return node.configuration().level() > node.committedLevel() || versions.isActivationImminent();
    }

    public boolean isHalted() {
        return usage.isHalted();
    }

    public EvaluatedMachines evaluated() {
        return evaluated;
    }

    /**
     * Returns whether the log holds a state machine's effects instead of its commands, even if this member lacks it.
     */
    public boolean needsEvaluation(int machine) {
        CatalogEntry entry = listed(machine);
        return entry == null ? evaluated.contains(machine) : MachineKinds.isTransactional(entry.kind());
    }

    public SkipCheck skipCheck() {
        return skipCheck;
    }

    public HaltLimit haltLimit() {
        return haltLimit;
    }

    /** See {@link MachineRegistry#forLog}. */
    public List<byte[]> forLog(int machine, List<byte[]> payloads) {
        return registry.forLog(machine, payloads);
    }

    /** Records that the leader has appended checked payloads. */
    public void accept(int machine) {
        usage.appending(machine);
    }

    /**
     * Lets the leader {@linkplain MigrationRecorder record} the migrations of a state machine that has been checked.
     *
     * @return null if its commands may enter the log now
     */
    public @Nullable Refusal recordMigrations(int machine) {
        boolean isRecorded = migrations.advance(machine, latestVersion(machine));
        return isRecorded ? null : busy("The leader is running or verifying the state machine's migrations; retry.");
    }

    /** Returns whether the leader may append a timer entry for a state machine, and records that it will. */
    public boolean acceptTimer(int machine) {
        boolean isUsable = checkMachine(machine, null, node.self()) == null;
        if (isUsable) {
            accept(machine);
        }
        return isUsable;
    }

    /** Returns whether only state machines can report an append's outcome, and this member was started without any. */
    public boolean isOnlyOnOthers(int machine, Packet.@Nullable MachineRef target) {
        if (!registry.isRaw()) {
            return false;
        }
        return hasCatalog()
                ? canReplace(machine, target)
                : machine != LogUsage.RAW
                        && usage.hasCommands()
                        && !node.config().options().acceptsMixedLog();
    }

    private boolean hasCatalog() {
        return node.configuration().level() >= FeatureLevel.MACHINE_CATALOG;
    }

    @SuppressWarnings("ReferenceEquality") // the lists are immutable, and this runs for each batch
    private @Nullable CatalogEntry listed(int machine) {
        List<CatalogEntry> entries = node.configuration().machines();
        if (entries != indexed) {
            indexed = entries;
            byId.clear();
            entries.forEach(entry -> byId.put(MachineIds.of(entry.name()), entry));
        }
        return byId.get(machine);
    }

    private @Nullable CatalogEntry registered(int machine) {
        MachineType<?, ?> type = registry.type(machine);
        return type == null ? null : new CatalogEntry(type.name(), type.kind(), false);
    }
}
