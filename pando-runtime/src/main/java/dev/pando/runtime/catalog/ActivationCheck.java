package dev.pando.runtime.catalog;

import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.format.MachineIds;
import dev.pando.internal.format.MachineKinds;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.health.ClusterHealth;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * During an upgrade, each member's new code <em>declares</em> a higher version of a state machine. Once the leader has
 * <em>activated</em> that version, no member can return to its old code. But new code may fail while it replays the
 * log, and must then be rolled back. {@link MachineVersions} therefore asks this class whether all members have
 * replayed the log without a halt or an alarm.
 *
 * <p>A command that needs the new version waits for the activation. This class also limits that wait. Runs on the
 * node's event loop.
 */
public final class ActivationCheck {
    /** For how many election timeouts a command waits for other members' replays. Later commands wait behind it. */
    private static final int WAIT_TIMEOUTS = 3;

    private static final long UNSET = 0;

    private final NodeContext node;
    private final LogUsage usage;
    private final ClusterHealth health;
    private final BooleanSupplier hasAlarm;

    /** Tests whether a member still waits for another to confirm the results of its replay. */
    private final Predicate<MemberId> isUnconfirmed;

    /**
     * How far all members must replay: the commit index at the first check since any member's code may have changed.
     */
    private long replayIndex = UNSET;

    /** The commit index when a command began to wait. */
    private long waitIndex = UNSET;

    /** The time from which the waiting command's timeout counts. */
    private long waitStartNanos;

    public ActivationCheck(
            NodeContext node,
            LogUsage usage,
            ClusterHealth health,
            BooleanSupplier hasAlarm,
            Predicate<MemberId> isUnconfirmed) {
        this.hasAlarm = hasAlarm;
        this.isUnconfirmed = isUnconfirmed;
        this.node = node;
        this.usage = usage;
        this.health = health;
    }

    /** Starts the check again, because a member has sent its list of state machines, and so may run other code now. */
    public void onRegistration() {
        replayIndex = UNSET;
        waitIndex = UNSET;
    }

    /** Notes that a command waits for a version that all members declare. Returns whether it may keep waiting. */
    boolean continueWait() {
        long now = node.loop().nanoTime();
        if (waitIndex == UNSET) {
            waitIndex = node.commitIndex();
            waitStartNanos = now;
        } else if (!health.hasRunTo(node.self(), waitIndex)) {
            waitStartNanos = now; // the timeout starts only after this member's own replay
        }
        return now - waitStartNanos < WAIT_TIMEOUTS * node.config().electionTimeoutNanos();
    }

    boolean isHalted(MemberId member) {
        return health.isKnownHalted(member);
    }

    /** Returns whether all members have replayed a state machine's commands, if it has any. Called on the leader. */
    boolean haveAllReplayed(String name) {
        if (hasAlarm.getAsBoolean()) {
            return false;
        }
        if (hasNoCommands(name)) {
            return true;
        }
        if (!node.hasAppliedOwnTerm()) {
            return false;
        }
        if (replayIndex == UNSET) {
            replayIndex = node.commitIndex();
        }
        return node.configuration().fullMembers().stream()
                .allMatch(server -> health.hasRunTo(server.id(), replayIndex) && !isUnconfirmed.test(server.id()));
    }

    /**
     * Returns whether a transactional service has yet to migrate its data to a version. A migration may fail, and the
     * previous release must then still start, so the version is activated only afterwards.
     */
    boolean awaitsMigration(CatalogEntry entry, int version) {
        if (!MachineKinds.isTransactional(entry.kind()) || hasNoCommands(entry.name())) {
            return false;
        }
        MachineProgress machines = usage.progress();
        return machines == null || machines.readyVersionOf(MachineIds.of(entry.name())) < version;
    }

    private boolean hasNoCommands(String name) {
        return usage.coversSnapshot() && !usage.isUsed(MachineIds.of(name));
    }
}
