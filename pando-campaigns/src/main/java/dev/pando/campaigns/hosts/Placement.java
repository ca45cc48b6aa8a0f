package dev.pando.campaigns.hosts;

import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.testkit.world.SeededRandom;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Where the replicas of one group name should be, and what faults have done to them. */
public abstract class Placement {
    static final int REPLICAS = 3;

    final String name;
    final SimulatedHosts hosts;

    /** The last member on each host whose start or join has completed. */
    private final Map<SimulatedHost, MemberId> established = new HashMap<>();

    /** The members that a fault has taken data from. At most one of them is in the configuration. */
    private final Set<MemberId> harmed = new HashSet<>();

    /** The time until which the replica on each host stays closed. */
    private final Map<SimulatedHost, Long> closedUntilNanos = new HashMap<>();

    Placement(String name, SimulatedHosts hosts) {
        this.name = name;
        this.hosts = hosts;
    }

    public String name() {
        return name;
    }

    /** Returns the hosts that should have a voter; at least one. */
    public abstract List<SimulatedHost> wanted();

    /** Returns the history of the group's cluster; null until that is created, and after it is deleted. */
    public abstract @Nullable GroupHistory live();

    /** Returns whether the committed configuration is the wanted one. Removed replicas may still have their files. */
    public abstract boolean isSettled();

    /** Returns the member of the live cluster that runs or last ran on a host, or null. */
    public @Nullable MemberId memberOn(SimulatedHost host) {
        GroupHistory group = live();
        MemberId id = host.lastMember(name);
        return group != null && id != null && hosts.historyOf(id) == group ? id : null;
    }

    /** Returns whether every wanted host has an established voter. */
    boolean hasWantedVoters() {
        return wanted().stream().allMatch(this::hasVoter);
    }

    private boolean hasVoter(SimulatedHost host) {
        MemberId id = memberOn(host);
        return id != null && isEstablished(host) && configuration().isVoter(id);
    }

    Configuration configuration() {
        GroupHistory group = live();
        return group == null ? Configuration.EMPTY : group.configuration();
    }

    boolean hasOnlyWantedVoters() {
        return hasWantedVoters()
                && !configuration().isJoint()
                && configuration().servers().size() == wanted().size();
    }

    // Changes, which return whether they were accepted

    public abstract boolean addReplica(SeededRandom random);

    /** @param byForce whether another member removes the replica, which may be down; otherwise the replica leaves */
    public abstract boolean removeReplica(SeededRandom random, boolean byForce);

    public abstract boolean moveReplica(SeededRandom random);

    /** Deletes the group, and creates its name again. */
    public abstract boolean recreate(SeededRandom random);

    /** Returns whether the host's replica, if it has one, may lose data. */
    public boolean mayHarm(SimulatedHost host) {
        SimulatedHost weakest = harmedHost();
        return isSettled()
                && (!wanted().contains(host) || (wanted().size() >= REPLICAS && (weakest == null || weakest == host)));
    }

    /** Records that the host's replica, if it has one, may have lost data. */
    public void harm(SimulatedHost host) {
        MemberId id = established.get(host);
        GroupHistory group = id == null ? null : hosts.historyOf(id);
        if (id != null && group != null) {
            harmed.add(id);
            group.history().suspect(host.machine());
        }
    }

    public void closeFor(SimulatedHost host, long nanos) {
        closedUntilNanos.put(host, hosts.world().nowNanos() + nanos);
    }

    // For the operator

    @Nullable SimulatedHost harmedHost() {
        return wanted().stream().filter(this::isHarmed).findFirst().orElse(null);
    }

    boolean isHarmed(SimulatedHost host) {
        return harmed.contains(established.get(host));
    }

    boolean isClosed(SimulatedHost host) {
        return hosts.world().nowNanos() < closedUntilNanos.getOrDefault(host, Long.MIN_VALUE);
    }

    boolean isEstablished(SimulatedHost host) {
        return established.containsKey(host) && Objects.equals(established.get(host), host.lastMember(name));
    }

    void noteEstablished(SimulatedHost host, MemberId member) {
        established.put(host, member);
    }
}
