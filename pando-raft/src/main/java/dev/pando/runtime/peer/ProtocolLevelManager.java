package dev.pando.runtime.peer;

import dev.pando.InvalidDataException;
import dev.pando.core.Event;
import dev.pando.core.FollowerStatus;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.CatalogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.ProtocolLevel;
import dev.pando.runtime.context.NodeContext;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the cluster's protocol level: the version of the messages and log entries that members may use. On the leader,
 * it raises the level once all members support a higher one; beyond {@code NodeConfig.automaticLevel}, only on demand.
 * It disconnects members that do not support the current
 * level. Runs on the node's loop, except where a method says otherwise.
 */
public final class ProtocolLevelManager {
    private final NodeContext node;
    private final PeerConnections peers;
    private final int highest;
    private final int base;
    private final Catalog catalog;

    private volatile int current;
    private volatile int committed;

    /** The level of the last connection to each member. */
    private final Map<MemberId, Integer> lastLevels = new TreeMap<>();

    /** Provides the list of the cluster's state machines, which is recorded together with a new level. */
    public interface Catalog {
        /** Returns the state machines for a higher level, or null while the level must not rise. */
        @Nullable List<CatalogEntry> forLevel(int level);
    }

    /**
     * @param highest the highest level that this member supports, capped by {@code maxProtocolLevel}
     */
    public ProtocolLevelManager(NodeContext node, PeerConnections peers, int highest, Catalog catalog) {
        this.node = node;
        this.peers = peers;
        this.highest = highest;
        this.base = node.config().baseLevel();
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

    public void tick() {
        int due = dueLevel();
        if (due > current) {
            raise(due);
        } else if (current < base && node.isLeader()) {
            raise(base);
        }
    }

    /** Raises the level ahead of the next tick, so that even the first command after a start is applied at it. */
    public void beforeAppend() {
        int due = dueLevel();
        if (due > current) {
            raise(due);
        }
    }

    /** Returns false if a quiescent group must wake, because its fleet now allows a higher level. */
    public boolean isIdle() {
        return current < FeatureLevel.MACHINE_CATALOG || dueLevel() <= current;
    }

    /** Returns the level that the application's state machines ask for and all members support; 0 if none is due. */
    private int dueLevel() {
        int supported = Math.min(highest, node.config().wantedLevel());
        if (supported <= current || !node.isLeader()) {
            return 0;
        }
        for (FollowerStatus follower : node.core().followers()) {
            supported = Math.min(supported, peers.level(follower.member()));
        }
        if (supported <= current) {
            return 0;
        }
        int automatic = node.config().automaticLevel(supported);
        return automatic >= FeatureLevel.MACHINE_VERSIONS ? automatic : 0;
    }

    public void connected(MemberId member) {
        lastLevels.keySet().removeIf(other -> !node.configuration().contains(other));
        lastLevels.put(member, peers.level(member));
    }

    /**
     * Raises the level for a command, at once unless another change is in progress. A member that is down counts with the
     * level that it last had, because a quota may be needed most during an outage. Called on the leader.
     *
     * @return whether all members support the level
     */
    public boolean demand(int level) {
        Set<MemberId> others = new TreeSet<>();
        int common = current < ProtocolLevel.AUTOMATIC ? current : highest;
        for (FollowerStatus follower : node.core().followers()) {
            others.add(follower.member());
            common = Math.min(common, lastKnown(follower.member()));
        }
        if (common >= level) {
            node.request(
                    id -> new Event.RaiseLevel(
                            id, level, others, Objects.requireNonNull(catalog.forLevel(level)), true),
                    outcome -> {
                        // If the core rejects the change, the command's sender retries.
                    });
        }
        return common >= level;
    }

    /** Returns the level that a member supports, or supported when it was last connected; 0 if that is unknown. */
    public int lastKnown(MemberId member) {
        int connected = member.equals(node.self()) ? highest : peers.level(member);
        return connected != 0 ? connected : lastLevels.getOrDefault(member, 0);
    }

    private void raise(int automatic) {
        Set<MemberId> others = new TreeSet<>();
        int common = automatic;
        for (FollowerStatus follower : node.core().followers()) {
            others.add(follower.member());
            common = Math.min(common, peers.level(follower.member()));
        }
        List<CatalogEntry> machines = common > current ? catalog.forLevel(common) : null;
        if (machines != null) {
            int next = common;
            node.request(id -> new Event.RaiseLevel(id, next, others, machines), outcome -> {
                // If the core rejects the change, the next tick retries it.
            });
        }
    }
}
