package dev.pando.campaigns.explore;

import dev.pando.testkit.Violation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Reconstructs the sequence of steps that led the model checker to a violation, by replaying it, since only
 * fingerprints of its states were stored. Member names may be permuted relative to the original path.
 */
final class CounterexampleTrace {
    private final ClusterModel model;
    private final Visited visited;
    private final StepFormatter description;
    private final List<String> trace = new ArrayList<>();
    private final World world;
    private final World next;

    CounterexampleTrace(ClusterModel model, Visited visited) {
        this.model = model;
        this.visited = visited;
        description = new StepFormatter(model);
        world = new World(model.cluster.bounds.members());
        next = new World(model.cluster.bounds.members());
    }

    /** Returns one element per step, then the violation caused by a step from {@code state}. */
    List<String> trace(int state) {
        Deque<Integer> path = new ArrayDeque<>();
        for (int at = state; visited.parent(at) != Visited.NONE; at = visited.parent(at)) {
            path.addFirst(at);
        }
        model.start(world);
        for (int at : path) {
            goTo(visited.fingerprint(at));
        }
        fail();
        if (!trace.isEmpty()) {
            trace.set(0, description.setUp() + trace.get(0));
        }
        return trace;
    }

    private void goTo(long fingerprint) {
        boolean[] isFound = {false};
        model.successors.forEach(world, (actor, action, step, position, used) -> {
            if (!isFound[0]) {
                model.take(world, actor, step, position, used, next);
                if (model.fingerprints.of(next) == fingerprint) {
                    isFound[0] = true;
                    trace.add(description.of(actor, action, step));
                }
            }
        });
        if (!isFound[0]) {
            throw new IllegalStateException("Could not reconstruct the path to the violation after " + trace);
        }
        world.set(next);
    }

    /** Finds the failing step, which either throws when computed or violates a property in this world. */
    private void fail() {
        try {
            model.successors.forEach(
                    world,
                    (actor, action, step, position, used) -> model.take(world, actor, step, position, used, next));
        } catch (Violation violation) {
            trace.add(description.of(model.successors.lastActor(), model.successors.lastAction()));
            trace.add(description.of(violation));
        }
    }
}
