package dev.pando.campaigns.explore;

import dev.pando.testkit.Violation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A model checker that explores every order of events within the given {@link Bounds}. The search is breadth-first, so
 * a counterexample is as short as possible.
 */
public final class Exploration {
    private static final int STATES_PER_PROGRESS = 1 << 18;

    private final Bounds bounds;
    private final ExplorationListener listener;
    private final ClusterModel model;
    private final Visited visited = new Visited();
    private final Frontier frontier = new Frontier();
    private final World after;
    private int depth;

    /** The number of the state being expanded. */
    private int current;

    private Exploration(Bounds bounds, ExplorationListener listener) {
        this.bounds = bounds;
        this.listener = listener;
        model = new ClusterModel(bounds);
        after = new World(bounds.members());
    }

    /** Explores until all states are visited, a property is violated, or the state limit is reached. */
    public static ExplorationResult run(Bounds bounds, ExplorationListener listener) {
        return new Exploration(bounds, listener).run();
    }

    private ExplorationResult run() {
        World world = new World(bounds.members());
        try {
            start(world);
            while (frontier.size() > 0 && visited.count() < bounds.maxStates()) {
                exploreDepth(world);
            }
        } catch (Violation violation) {
            depth++;
            return result(false, violation, new CounterexampleTrace(model, visited).trace(current));
        }
        try {
            model.checkDiscarded();
            return result(frontier.size() == 0, null, List.of());
        } catch (Violation violation) {
            return result(false, violation, List.of());
        }
    }

    private ExplorationResult result(boolean isExhaustive, @Nullable Violation violation, List<String> trace) {
        return new ExplorationResult(visited.count(), depth, isExhaustive, violation, trace);
    }

    private void start(World world) {
        model.start(world);
        visited.add(model.fingerprints.of(world), Visited.NONE);
        frontier.add(world);
    }

    private void exploreDepth(World world) {
        long worldsAtDepth = frontier.size();
        int before = visited.count();
        for (long i = 0; i < worldsAtDepth && visited.count() < bounds.maxStates(); i++) {
            frontier.take(world);
            model.successors.forEach(
                    world, (actor, action, step, position, used) -> visit(world, actor, step, position, used));
            current++;
        }
        if (visited.count() > before) {
            depth++;
        }
        listener.progress(depth, visited.count(), frontier.size());
    }

    private void visit(World world, int actor, LocalStep step, int position, int used) {
        boolean hasEffect = model.take(world, actor, step, position, used, after);
        if (hasEffect && visited.add(model.fingerprints.of(after), current)) {
            frontier.add(after);
            if (visited.count() % STATES_PER_PROGRESS == 0) {
                listener.progress(depth + 1, visited.count(), frontier.size());
            }
        }
    }
}
