package dev.pando.campaigns.hosts;

import dev.pando.testkit.world.SeededRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Placement} of a group on standalone hosts, where no controller chooses the hosts of the replicas.
 *
 * <p>A fault changes only the list of wanted hosts here. A {@link GroupOperator} then adds and removes replicas until
 * the group matches that list. A change is rejected while another is in progress, or if it could take the group's
 * quorum away permanently. Runs on the simulation's thread.
 */
public final class ManualPlacement extends Placement {
    /** The hosts that should have a voter. The first one bootstraps the group, and is the last to be deleted. */
    private final List<SimulatedHost> wanted = new ArrayList<>();

    /** The most recently deleted cluster of this name; null if none was deleted. */
    private @Nullable GroupHistory deleted;

    private boolean isDeleting;

    private boolean isMoving;

    /** Whether another member removes an unwanted replica. Otherwise the replica leaves by itself. */
    private boolean removesByForce;

    public ManualPlacement(String name, SimulatedHosts hosts, SeededRandom random) {
        super(name, hosts);
        chooseHosts(random);
    }

    private void chooseHosts(SeededRandom random) {
        wanted.clear();
        while (wanted.size() < Math.min(REPLICAS, hosts.all().size())) {
            addRandomHost(random);
        }
    }

    private void addRandomHost(SeededRandom random) {
        SimulatedHost host = random.oneOf(unwanted());
        wanted.add(host);
    }

    /** Prefers a replica that has lost data, because the group needs the intact ones for its quorum. */
    private SimulatedHost chooseHostToRemove(SeededRandom random) {
        SimulatedHost harmed = harmedHost();
        if (harmed != null) {
            return harmed;
        }
        return random.oneOf(wanted);
    }

    private List<SimulatedHost> unwanted() {
        return hosts.all().stream().filter(host -> !wanted.contains(host)).toList();
    }

    @Override
    public List<SimulatedHost> wanted() {
        return Collections.unmodifiableList(wanted);
    }

    @Override
    public @Nullable GroupHistory live() {
        GroupHistory latest = hosts.latest(name);
        if (latest == null || latest == deleted || latest.configuration().isEmpty()) {
            return null;
        }
        return latest;
    }

    @Override
    public boolean isSettled() {
        return !isDeleting && hasOnlyWantedVoters();
    }

    @Override
    public boolean addReplica(SeededRandom random) {
        if (!isSettled() || unwanted().isEmpty()) {
            return false;
        }
        addRandomHost(random);
        return true;
    }

    @Override
    public boolean removeReplica(SeededRandom random, boolean byForce) {
        if (!isSettled() || wanted.size() == 1) {
            return false;
        }
        removesByForce = byForce;
        SimulatedHost host = chooseHostToRemove(random);
        wanted.remove(host);
        return true;
    }

    /** Adds a replica, and removes another once the new one has joined. */
    @Override
    public boolean moveReplica(SeededRandom random) {
        if (!isSettled() || unwanted().isEmpty()) {
            return false;
        }
        SimulatedHost from = chooseHostToRemove(random);
        removesByForce = random.nextBoolean();
        addRandomHost(random);
        wanted.remove(from);
        isMoving = true;
        return true;
    }

    /** Shrinks the group to one member, deletes it, and starts the name again. */
    @Override
    public boolean recreate(SeededRandom random) {
        if (!isSettled() || harmedHost() != null) {
            return false;
        }
        isDeleting = true;
        removesByForce = random.nextBoolean();
        SimulatedHost lastHost = random.oneOf(wanted);
        wanted.retainAll(List.of(lastHost));
        return true;
    }

    /** Returns whether a move has completed since the last call. */
    boolean takeFinishedMove() {
        boolean isFinished = isMoving && isSettled();
        if (isFinished) {
            isMoving = false;
        }
        return isFinished;
    }

    boolean removesByForce() {
        return removesByForce;
    }

    boolean isDeleting() {
        return isDeleting;
    }

    /** Notes that the last replica is gone, and chooses the hosts for the next cluster of this name. */
    void noteDeleted(SeededRandom random) {
        deleted = live();
        isDeleting = false;
        chooseHosts(random);
    }
}
