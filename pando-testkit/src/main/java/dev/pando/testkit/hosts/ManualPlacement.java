package dev.pando.testkit.hosts;

import dev.pando.testkit.world.SeededRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A placement on standalone hosts, which a {@link GroupOperator} applies. A change is refused while another is in
 * progress, or if it could take the group's quorum away permanently.
 */
public final class ManualPlacement extends Placement {
    /** The hosts that should have a voter. The first one bootstraps the group, and is the last to be deleted. */
    private final List<SimulatedHost> wanted = new ArrayList<>();

    private @Nullable GroupHistory deleted;

    private boolean isDeleting;

    private boolean isMoving;

    private boolean removesByForce;

    public ManualPlacement(String name, SimulatedHosts hosts, SeededRandom random) {
        super(name, hosts);
        chooseHosts(random);
    }

    private void chooseHosts(SeededRandom random) {
        wanted.clear();
        while (wanted.size() < Math.min(REPLICAS, hosts.all().size())) {
            wanted.add(random.oneOf(unwanted()));
        }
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
        return latest == null || latest == deleted || latest.configuration().isEmpty() ? null : latest;
    }

    @Override
    public boolean isSettled() {
        return !isDeleting && hasOnlyWantedVoters();
    }

    @Override
    public boolean addReplica(SeededRandom random) {
        return isSettled() && !unwanted().isEmpty() && wanted.add(random.oneOf(unwanted()));
    }

    @Override
    public boolean removeReplica(SeededRandom random, boolean byForce) {
        if (!isSettled() || wanted.size() == 1) {
            return false;
        }
        removesByForce = byForce;
        SimulatedHost weakest = harmedHost();
        return wanted.remove(weakest != null ? weakest : random.oneOf(wanted));
    }

    /** Adds a replica, and removes another once the new one has joined. */
    @Override
    public boolean moveReplica(SeededRandom random) {
        if (!isSettled() || unwanted().isEmpty()) {
            return false;
        }
        SimulatedHost weakest = harmedHost();
        SimulatedHost from = weakest != null ? weakest : random.oneOf(wanted);
        removesByForce = random.nextBoolean();
        isMoving = addReplica(random) && wanted.remove(from);
        return isMoving;
    }

    /** Shrinks the group to one member, deletes it, and starts the name again. */
    @Override
    public boolean recreate(SeededRandom random) {
        if (!isSettled() || harmedHost() != null) {
            return false;
        }
        isDeleting = true;
        removesByForce = random.nextBoolean();
        wanted.retainAll(List.of(random.oneOf(wanted)));
        return true;
    }

    /** Returns whether a move has completed since the last call. */
    boolean takeFinishedMove() {
        boolean isFinished = isMoving && isSettled();
        isMoving &= !isFinished;
        return isFinished;
    }

    boolean removesByForce() {
        return removesByForce;
    }

    boolean isDeleting() {
        return isDeleting;
    }

    void noteDeleted(SeededRandom random) {
        deleted = live();
        isDeleting = false;
        chooseHosts(random);
    }
}
