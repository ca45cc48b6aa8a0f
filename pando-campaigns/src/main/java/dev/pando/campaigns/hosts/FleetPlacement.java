package dev.pando.campaigns.hosts;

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

/**
 * The {@link Placement} of a group in a fleet, where the fleet's controller chooses the hosts of the replicas.
 *
 * <p>The simulation accepts whatever the controller has chosen. A fault that changes the placement sends a request
 * through the {@link FleetOperator} and does not wait, so changes may overlap. Runs on the simulation's thread.
 */
public final class FleetPlacement extends Placement {
    private final FleetOperator operator;

    public FleetPlacement(String name, SimulatedHosts hosts, FleetOperator operator) {
        super(name, hosts);
        this.operator = operator;
    }

    /** Returns the hosts of the current voters, or all hosts while the group does not exist. */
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

    /**
     * Removes a surplus voter through a member, without the controller. The change applies only if the configuration is
     * still the same, so that concurrent removals cannot leave too few voters.
     */
    @Override
    public boolean removeReplica(SeededRandom random, boolean byForce) {
        SimulatedHost host = random.oneOf(wanted());
        LocalMember member = host.member(name);
        if (member == null || member.roster().voters().size() <= REPLICAS) {
            return false;
        }
        Roster roster = member.roster();
        Peer removed;
        if (byForce) {
            removed = random.oneOf(roster.voters());
        } else {
            removed = member.self();
        }
        Reconfiguration removal =
                Reconfiguration.of(new Change.Remove(removed.id())).ifCurrentIs(roster.index());
        Situation situation = byForce ? Situation.REPLICA_REMOVED : Situation.REPLICA_LEFT;
        member.reconfigureAsync(removal).thenRun(() -> hosts.reached().reached(situation));
        return true;
    }

    @Override
    public boolean moveReplica(SeededRandom random) {
        SimulatedHost host = random.oneOf(wanted());
        operator.drainAndRefill(host);
        return true;
    }

    @Override
    public boolean recreate(SeededRandom random) {
        operator.recreate(name);
        return true;
    }
}
