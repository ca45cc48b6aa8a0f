package dev.pando.runtime.append;

import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.service.Attendance;
import dev.pando.internal.service.Attendance.Presence;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.peer.PeerConnections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Gives the leader's {@link Attendance} to each batch of commands that it evaluates, and reports when the attendance
 * differs from the one last used. If no state machine uses it, no change is reported. Runs on the node's loop.
 */
final class AttendanceWatch {
    private static final long GONE_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(Attendance.GONE_AFTER_MS);

    private final NodeContext node;
    private final PeerConnections peers;

    /** The attendance that a batch has used last; null if none has, or if a change has been reported since. */
    private @Nullable Attendance used;

    /** The last term in which a batch has used the attendance. */
    private long usedTerm;

    /** For each member that is down, when this leader first saw that in the {@link #observedTerm}. */
    private final Map<MemberId, Long> downSinceNanos = new HashMap<>();

    private long observedTerm;

    AttendanceWatch(NodeContext node, PeerConnections peers) {
        this.node = node;
        this.peers = peers;
    }

    Attendance current() {
        observeDownMembers();
        Map<String, Presence> members = new HashMap<>();
        Set<String> responsiveFullMembers = new HashSet<>();
        for (Server server : node.core().acquaintances()) {
            Presence presence = presenceOf(server.id());
            members.merge(server.address(), presence, AttendanceWatch::morePresent);
            members.merge(peers.statedAddress(server), presence, AttendanceWatch::morePresent);
            boolean isSelf = server.id().equals(node.self());
            if (!isSelf && !server.isWitness() && presence == Presence.RESPONSIVE) {
                responsiveFullMembers.add(peers.statedAddress(server));
            }
        }
        members.put(node.advertised(), Presence.RESPONSIVE);
        responsiveFullMembers.add(node.advertised()); // a witness evaluates no commands
        return new Attendance(members, responsiveFullMembers);
    }

    /** The delay restarts in each term, because an earlier leader may have reached a member that this one cannot. */
    private void observeDownMembers() {
        if (observedTerm != node.term()) {
            observedTerm = node.term();
            downSinceNanos.clear();
        }
        downSinceNanos.keySet().removeIf(member -> !peers.isDown(member));
        for (Server server : node.core().acquaintances()) {
            if (peers.isDown(server.id())) {
                downSinceNanos.putIfAbsent(server.id(), node.loop().nanoTime());
            }
        }
    }

    /** A member that has moved, or that replaces another one, may share its address with a member that is gone. */
    private static Presence morePresent(Presence one, Presence other) {
        return one == Presence.RESPONSIVE || other == Presence.GONE ? one : other;
    }

    private Presence presenceOf(MemberId member) {
        Long sinceNanos = downSinceNanos.get(member);
        if (sinceNanos != null && node.loop().nanoTime() - sinceNanos >= GONE_AFTER_NANOS) {
            return Presence.GONE;
        }
        // A new leader counts every member as responsive for its first election timeout.
        return peers.isOpenEitherWay(member) && node.isResponsive(member) ? Presence.RESPONSIVE : Presence.UNRESPONSIVE;
    }

    void onUsed(Attendance attendance) {
        used = attendance;
        if (usedTerm != node.term()) {
            usedTerm = node.term();
            peers.recheckDownMembers();
        }
    }

    /** Returns whether the attendance has changed since a batch used it. Reports each change once. */
    boolean takeChange() {
        if (used == null || used.equals(current())) {
            return false;
        }
        used = null;
        return true;
    }
}
