package dev.pando.runtime.quiescence;

import dev.pando.core.membership.MemberId;
import dev.pando.internal.channel.Channel;
import dev.pando.internal.loop.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Watches the peers that a quiescent replica relies on, in place of Raft's heartbeats: a follower's leader, or a
 * leader's followers. A peer is lost when its channel closes, which is how a replica's stop or a host's restart shows,
 * or when its host has been unresponsive for three quarters of an election timeout. Runs on the node's loop.
 */
final class PeerWatch {
    private final EventLoop loop;
    private final Function<MemberId, @Nullable Channel> channels;
    private final long tickNanos;

    /** For how long a host must be unresponsive before its replica is lost. */
    private final long limitNanos;

    private final Map<MemberId, Peer> peers = new TreeMap<>();
    private long startNanos;

    private static final class Peer {
        private final Channel channel;
        private boolean isHostSilent;
        private boolean isLost;

        /** Once the peer is lost: when it was last known to be alive. */
        private long aliveNanos;

        Peer(Channel channel) {
            this.channel = channel;
        }
    }

    /** @param channels returns the open channel to a member, or null */
    PeerWatch(EventLoop loop, Function<MemberId, @Nullable Channel> channels, long tickNanos, int electionTicks) {
        this.loop = loop;
        this.channels = channels;
        this.tickNanos = tickNanos;
        this.limitNanos = electionTicks * tickNanos * 3 / 4;
    }

    /** Starts watching the members, unless one of them has no open channel to a healthy host. Returns whether it has. */
    boolean start(List<MemberId> members) {
        for (MemberId member : members) {
            Channel channel = channels.apply(member);
            if (channel == null || channel.hostSilentNanos() > limitNanos / 2) {
                peers.clear();
                return false;
            }
            peers.put(member, new Peer(channel));
        }
        startNanos = loop.nanoTime();
        peers.forEach(this::awaitSilence);
        return true;
    }

    void stop() {
        peers.clear();
    }

    private void awaitSilence(MemberId member, Peer peer) {
        peer.channel.onHostSilent(limitNanos, () -> loop.execute(() -> checkSilence(member, peer)));
    }

    /** The host may have responded while this task was queued, as it does after a pause of this process. */
    private void checkSilence(MemberId member, Peer peer) {
        if (peer.equals(peers.get(member)) && !peer.isLost) {
            peer.isHostSilent = peer.channel.hostSilentNanos() >= limitNanos;
            if (!peer.isHostSilent) {
                awaitSilence(member, peer);
            }
        }
    }

    /** Returns the peers that were lost since the last call. A peer stays lost until the watch stops. */
    List<MemberId> takeLost() {
        List<MemberId> lost = new ArrayList<>();
        peers.forEach((member, peer) -> {
            if (!peer.isLost && (peer.isHostSilent || !peer.channel.equals(channels.apply(member)))) {
                peer.aliveNanos = loop.nanoTime() - silentNanos(peer);
                peer.isLost = true;
                lost.add(member);
            }
        });
        return lost;
    }

    /** Returns whether the member is watched and not lost. */
    boolean isAlive(MemberId member) {
        Peer peer = peers.get(member);
        return peer != null && !peer.isLost;
    }

    /** Returns whether a lost peer's host is unresponsive; otherwise its channel has closed. */
    boolean isHostSilent(MemberId member) {
        Peer peer = peers.get(member);
        return peer != null && peer.isHostSilent;
    }

    List<MemberId> alive() {
        return peers.keySet().stream().filter(this::isAlive).toList();
    }

    /** Returns, for each watched peer, the whole ticks since it was last known to be alive. */
    Map<MemberId, Integer> silentTicks() {
        Map<MemberId, Integer> ticks = new TreeMap<>();
        peers.forEach((member, peer) ->
                ticks.put(member, (int) Math.min(silentNanos(peer) / tickNanos, Integer.MAX_VALUE / 2)));
        return ticks;
    }

    /**
     * Counts at most the limit until the loss is noticed. If this process was paused or overloaded, the peer then still
     * has a quarter of an election timeout to respond, and followers still campaign in turn.
     */
    private long silentNanos(Peer peer) {
        long now = loop.nanoTime();
        return peer.isLost
                ? now - peer.aliveNanos
                : Math.min(Math.min(peer.channel.hostSilentNanos(), limitNanos), now - startNanos);
    }
}
