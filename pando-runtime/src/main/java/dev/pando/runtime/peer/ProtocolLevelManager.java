package dev.pando.runtime.peer;

import dev.pando.InvalidDataException;
import dev.pando.core.Event;
import dev.pando.core.FollowerStatus;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.NodeContext;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the cluster's protocol level: the version of the messages and log entries that members may use. It
 * disconnects members that do not support the current level. On the leader, it raises the level:
 *
 * <ul>
 *   <li>To the {@link ProtocolLevel#BASELINE} at once, even if members are down. No member below it could connect.
 *   <li>To the level that the state machines ask for, once all members are connected and support it.
 *   <li>To the level that a command needs, on {@link #demand}.
 * </ul>
 *
 * <p>Runs on the node's loop, except where a method says otherwise.
 *
 * <p>If half of the voters are downgraded just as the level rises, no leader may be electable until one is upgraded
 * again.
 */
public final class ProtocolLevelManager {
    private final NodeContext node;
    private final PeerConnections peers;
    private final int highest;
    private final Catalog catalog;

    private volatile int current;
    private volatile int committed;

    /** The level of the last connection to each member. */
    private final Map<MemberId, Integer> lastLevels = new TreeMap<>();

    /** Provides the list of the cluster's state machines, which is recorded together with a new level. */
    public interface Catalog {
        /** Returns the state machines for a higher level, or null while the level must not rise. */
        @Nullable List<CatalogEntry> forHigherLevel();
    }

    /**
     * @param highest the highest level that this member supports, capped by {@code maxProtocolLevel}
     */
    public ProtocolLevelManager(NodeContext node, PeerConnections peers, int highest, Catalog catalog) {
        this.node = node;
        this.peers = peers;
        this.highest = highest;
        this.catalog = catalog;
        this.current = node.configuration().level();
        this.committed = node.committedLevel();
    }

    /** The level of the configuration in effect. Any thread; other threads may see a change late. */
    public int current() {
        return current;
    }

    /**
     * The level of the last committed configuration, from which there is no rollback. A higher, uncommitted level may
     * still be truncated by a leader that does not support it, so such a leader must be allowed to connect. Any thread,
     * like {@link #current}.
     */
    public int committed() {
        return committed;
    }

    /** The highest level that this member supports, capped by {@code maxProtocolLevel}. Any thread. */
    public int highest() {
        return highest;
    }

    /** Called when a configuration takes effect or commits, before any further message is sent. */
    public void onConfigurationChange() {
        current = node.configuration().level();
        committed = node.committedLevel();
        if (current > highest) { // unexpected: peers neither admit nor send to a member below the level
            node.fail(new InvalidDataException(
                    "The cluster is at protocol level " + current + ", but this member supports only level " + highest
                            + ". Run a newer version of Pando, and raise or unset maxProtocolLevel."));
        } else {
            peers.closeBelow(current, committed);
        }
    }

    /** Raises the level if that is due. Also called before an append, so that even the first one is applied at it. */
    public void tick() {
        int due = dueLevel();
        if (due > current) {
            raise(due, /* allowsUnresponsive= */ due == ProtocolLevel.BASELINE);
        }
    }

    /** Returns false if a quiescent group must wake, because a higher level is due. */
    public boolean isIdle() {
        return current < FeatureLevel.MACHINE_CATALOG || dueLevel() <= current;
    }

    /**
     * Returns the level that this member, as the leader, should raise the cluster to. A witness leaves that to others.
     */
    private int dueLevel() {
        if (current >= Math.min(highest, node.config().wantedLevel())
                || !node.isLeader()
                || node.config().isWitness()) {
            return current;
        }
        int supported = highest;
        for (FollowerStatus follower : node.core().followers()) {
            boolean isResponsive = node.isResponsive(follower.member());
            supported = Math.min(supported, isResponsive ? peers.level(follower.member()) : ProtocolLevel.BASELINE);
        }
        return node.config().automaticLevel(supported);
    }

    public void connected(MemberId member) {
        lastLevels.keySet().removeIf(other -> !node.configuration().contains(other));
        lastLevels.put(member, peers.level(member));
    }

    /**
     * Raises the level for a command, at once unless another change is in progress. A member that is down counts with the
     * level that it last had, because a command may be needed most during an outage. Called on the leader.
     *
     * @return whether all members support the level
     */
    public boolean demand(int level) {
        int common = highest;
        for (FollowerStatus follower : node.core().followers()) {
            common = Math.min(common, lastKnown(follower.member()));
        }
        if (common >= level) {
            raise(level, /* allowsUnresponsive= */ true);
        }
        return common >= level;
    }

    /** Returns the level that a member supports, or supported when it was last connected; 0 if that is unknown. */
    private int lastKnown(MemberId member) {
        int connected = peers.level(member);
        return connected != 0 ? connected : lastLevels.getOrDefault(member, 0);
    }

    private void raise(int level, boolean allowsUnresponsive) {
        List<CatalogEntry> machines = catalog.forHigherLevel();
        if (machines == null) {
            return;
        }
        Set<MemberId> followers =
                node.core().followers().stream().map(FollowerStatus::member).collect(Collectors.toSet());
        node.request(id -> new Event.RaiseLevel(id, level, followers, machines, allowsUnresponsive), outcome -> {
            // If the core rejects the change, the next tick or the command's sender retries it.
        });
    }
}
