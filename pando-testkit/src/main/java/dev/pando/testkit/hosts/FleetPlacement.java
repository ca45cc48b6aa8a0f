package dev.pando.testkit.hosts;

import dev.pando.Peer;
import dev.pando.Roster;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.core.membership.Server;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.world.SeededRandom;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A placement that a fleet's controller decides. Changes are requests to the fleet, and may overlap. */
public final class FleetPlacement extends Placement {
    private final FleetOperator operator;

    public FleetPlacement(String name, SimulatedHosts hosts, FleetOperator operator) {
        super(name, hosts);
        this.operator = operator;
    }

    @Override
    public List<SimulatedHost> wanted() {
        List<String> voters =
                configuration().voters().stream().map(Server::address).toList();
        return hosts.all().stream()
                .filter(host -> voters.isEmpty() || voters.contains(host.address()))
                .toList();
    }

    @Override
    public @Nullable GroupHistory live() {
        return hosts.fleets().active(name);
    }

    @Override
    public boolean isSettled() {
        return hasOnlyWantedVoters();
    }

    @Override
    public boolean addReplica(SeededRandom random) {
        operator.ensure(name, Math.min(hosts.all().size(), wanted().size() + 1));
        return true;
    }

    /** Bypasses the controller. The change is conditional, so that the group keeps enough voters to lose one. */
    @Override
    public boolean removeReplica(SeededRandom random, boolean byForce) {
        LocalMember member = random.oneOf(wanted()).member(name);
        if (member == null || member.roster().voters().size() <= REPLICAS) {
            return false;
        }
        Roster roster = member.roster();
        Peer removed = byForce ? random.oneOf(roster.voters()) : member.self();
        member.reconfigureAsync(
                        Reconfiguration.of(new Change.Remove(removed.id())).ifCurrentIs(roster.index()))
                .thenRun(() -> hosts.reached().reached(byForce ? Situation.REPLICA_REMOVED : Situation.REPLICA_LEFT));
        return true;
    }

    @Override
    public boolean moveReplica(SeededRandom random) {
        operator.drainAndRefill(random.oneOf(wanted()));
        return true;
    }

    @Override
    public boolean recreate(SeededRandom random) {
        operator.recreate(name);
        return true;
    }
}
