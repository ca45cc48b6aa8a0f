package dev.pando.campaigns.explore;

import dev.pando.campaigns.explore.Action.Kind;

/** Reaches an initial state with a leader by stepping the real Raft cores, starting from only a configuration. */
@SuppressWarnings("ReferenceEquality") // compares with a sentinel instance
final class InitialElection {
    private final ClusterModel model;
    private final World world;
    private final World after;

    InitialElection(ClusterModel model, World world) {
        this.model = model;
        this.world = world;
        after = new World(world.members.length);
    }

    /** Elects the first member in the next term, and runs until every member has its log and knows it is committed. */
    void led() {
        step(0, Action.of(Kind.CAMPAIGN, 0), Successors.NO_MESSAGE);
        writeAll();
        while (world.messageCount > 0) {
            int message = world.messages[0];
            step(model.messages.to(message), Action.of(Kind.DELIVER, message), 0);
            if (model.cluster.bounds.network() == Network.REPEATING) {
                world.remove(message); // otherwise it would be redelivered forever
            }
            writeAll();
        }
    }

    private void writeAll() {
        for (int actor = 0; actor < world.members.length; actor++) {
            while (!model.locals.get(world.members[actor]).writes.isEmpty()) {
                step(actor, Action.of(Kind.FINISH_WRITES, 1), Successors.NO_MESSAGE);
            }
        }
    }

    private void step(int actor, int action, int position) {
        LocalStep step = model.locals.step(world.members[actor], action);
        if (step != LocalStep.NOTHING) {
            model.take(world, actor, step, position, world.used, after);
            world.set(after);
        } else if (position != Successors.NO_MESSAGE) {
            world.removeAt(position);
        }
    }
}
