package dev.pando.host.agent;

import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.ReplicaView;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Keeps a standalone host dialling the disconnected hosts of its groups' voters, which an idle group does not do. Runs
 * on the fleet's loop.
 *
 * <p>A lost host may return with an old disk snapshot, from when it was a group's only member. It then knows no peer to
 * ask, and would serve outdated data. It does ask the hosts that connect to it ({@link StandaloneScreening}), so only
 * the connection matters here, and the response is ignored.
 */
final class LostPeerDialler {
    /** Reading all rosters is costly with many groups, so it is repeated rarely unless a link has opened or closed. */
    private static final int ROUNDS_PER_SCAN = 120;

    private final HostCalls calls;
    private final long intervalNanos;
    private final BooleanSupplier hasFleet;
    private final Set<String> lost = new TreeSet<>();
    private final Set<String> dialling = new HashSet<>();
    private List<String> connectedAtScan = List.of();
    private int roundsUntilScan;

    LostPeerDialler(HostCalls calls, long intervalNanos, BooleanSupplier hasFleet) {
        this.calls = calls;
        this.intervalNanos = intervalNanos;
        this.hasFleet = hasFleet;
    }

    /** Repeats until the host enters a fleet, where {@link EmptyHosts} does the dialling. */
    void run() {
        if (hasFleet.getAsBoolean()) {
            return;
        }
        calls.async().loop().schedule(intervalNanos, this::run);
        List<String> connected = calls.resources().mux().connectedHosts();
        roundsUntilScan--;
        if (roundsUntilScan < 0 || !connected.equals(connectedAtScan)) {
            scan(connected);
        }
        lost.forEach(this::dial);
    }

    private void scan(List<String> connected) {
        connectedAtScan = connected;
        roundsUntilScan = ROUNDS_PER_SCAN;
        lost.clear();
        for (ReplicaView replica : calls.host().views()) {
            LocalMember member = replica.member();
            if (member != null) {
                member.roster().voters().forEach(voter -> lost.add(voter.address()));
            }
        }
        lost.remove(calls.resources().address());
        connected.forEach(lost::remove);
    }

    private void dial(String address) {
        boolean isNew = dialling.add(address);
        if (isNew) {
            Async.start(() -> calls.call(address, new Request.Describe()))
                    .whenComplete((host, failure) -> dialling.remove(address));
        } else {
            calls.resources().mux().redial(address);
        }
    }
}
