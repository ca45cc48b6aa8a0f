package dev.pando.runtime.peer;

import dev.pando.InvalidDataException;
import dev.pando.core.Event;
import dev.pando.core.FollowerStatus;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.NodeContext;
import java.util.Set;
import java.util.TreeSet;

/**
 * The cluster's protocol level, as this member knows it (D15). Has it raised, where this member leads, once all others know a higher
 * one; has nothing more to do with those that don't know it. Owned by the node's loop, but for what says otherwise.
 */
public final class ProtocolLevelManager {
    private final NodeContext node;
    private final PeerConnections links;
    private final int highest;

    private volatile int now;
    private volatile int committed;

    /** @param highest that this member knows, or is held back to */
    public ProtocolLevelManager(NodeContext node, PeerConnections links, int highest) {
        this.node = node;
        this.links = links;
        this.highest = highest;
        this.now = node.configuration().level();
        this.committed = node.core().committedConfiguration().configuration().level();
    }

    /** By the configuration in effect. Any thread; another one than the loop's may hear of it late. */
    public int now() {
        return now;
    }

    /**
     * By the last configuration that is known to be committed: there is no way back to versions that don't know it. A higher one in
     * effect may yet be cut, by a leader that does not know it either: so that one has to be let in. Any thread, as {@link #now}.
     */
    public int committed() {
        return committed;
    }

    /** The highest that this member knows, or is held back to. Any thread. */
    public int highest() {
        return highest;
    }

    /** Another configuration is in effect, or committed; nothing has been sent since. */
    public void configured() {
        now = node.configuration().level();
        committed = node.core().committedConfiguration().configuration().level();
        if (now > highest) { // no member is let in, nor sent anything, that doesn't know the level
            node.fail(new InvalidDataException("The cluster is at protocol level " + now
                    + ", and this member knows level " + highest + " at most: run a newer version of Pando."));
        } else {
            links.closeBelow(now, committed);
        }
    }

    public void tick() {
        if (now < highest && node.leads()) {
            raise();
        }
    }

    private void raise() {
        Set<MemberId> others = new TreeSet<>();
        int common = highest;
        for (FollowerStatus follower : node.core().followers()) {
            others.add(follower.member());
            common = Math.min(common, links.level(follower.member()));
        }
        if (common > now) {
            int next = common;
            node.ask(id -> new Event.RaiseLevel(id, next, others), outcome -> {
                // Whatever stands against it now is looked at again with the next tick.
            });
        }
    }
}
