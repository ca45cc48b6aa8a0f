package dev.pando.campaigns.explore;

/**
 * The state graph of the cluster: its global states ({@link World}), their fingerprints and the steps between them.
 * Member states, messages and histories get int ids in the order in which they are first seen, so a new instance that
 * takes the same steps assigns the same ids.
 */
final class ClusterModel {
    final Cluster cluster;
    final Messages messages;
    final LocalSteps locals;
    final Histories histories;
    final Fingerprints fingerprints;
    final Successors successors;
    private final WorldProperties properties;
    private final ObsoleteMessages obsolete;

    ClusterModel(Bounds bounds) {
        cluster = new Cluster(bounds);
        boolean isSymmetric = (bounds.start() == Start.FORMED || bounds.start() == Start.LED)
                && bounds.changes() == 0
                && bounds.jointChanges() == 0;
        Permutations permutations =
                isSymmetric ? Permutations.ofAll(bounds.members()) : Permutations.none(bounds.members());
        messages = new Messages(permutations);
        locals = new LocalSteps(cluster, permutations, messages);
        histories = new Histories(permutations);
        fingerprints = new Fingerprints(bounds, permutations, locals, messages, histories);
        successors = new Successors(cluster, locals, messages, histories);
        obsolete = new ObsoleteMessages(cluster);
        properties = new WorldProperties(cluster, locals, messages, histories);
    }

    void start(World world) {
        int[] members = locals.start();
        System.arraycopy(members, 0, world.members, 0, members.length);
        SafetyHistory nothing = new SafetyHistory(0, Logs.EMPTY, 0, SafetyHistory.NO_READ);
        int committed = cluster.committed();
        world.history = histories.number(
                committed == Logs.EMPTY
                        ? nothing
                        : nothing.withCommitted(committed, 0, cluster.logs.length(committed), 1));
        if (cluster.bounds.start().isLed()) {
            new InitialElection(this, world).led();
        }
    }

    /**
     * Applies a step to {@code world} and checks the properties.
     *
     * @param position the position of the in-flight message that the step consumes, or {@link Successors#NO_MESSAGE}
     * @param after receives the resulting world
     * @return false if the step only consumes a message, so that everything reachable after it is reachable without it
     */
    boolean take(World world, int actor, LocalStep step, int position, int used, World after) {
        int history = properties.check(world, actor, step);
        after.set(world);
        after.members[actor] = step.next();
        after.history = history;
        after.used = used;
        if (position != Successors.NO_MESSAGE) {
            remove(after, position);
        }
        if (locals.mayObsolete(world.members[actor], step.next())) {
            forget(after, actor);
        }
        int before = after.messageCount;
        for (int message : step.sent()) {
            add(after, message);
        }
        return step.next() != world.members[actor] || used != world.used || after.messageCount > before;
    }

    private void remove(World world, int position) {
        int message = world.messages[position];
        if (cluster.bounds.network() != Network.REPEATING) {
            world.removeAt(position);
        }
        for (int i = position - 1; i >= 0 && cluster.bounds.network() == Network.ORDERED; i--) {
            if (messages.link(world.messages[i]) == messages.link(message)) {
                world.removeAt(i);
            }
        }
    }

    private void forget(World world, int actor) {
        for (int i = world.messageCount - 1; i >= 0; i--) {
            int message = world.messages[i];
            if ((messages.to(message) == actor || messages.from(message) == actor) && isOver(world, message)) {
                world.removeAt(i);
            }
        }
    }

    private void add(World world, int message) {
        boolean isThere = cluster.bounds.network() == Network.REPEATING && world.has(message);
        if (!isThere && !isOver(world, message)) {
            world.add(message);
        }
    }

    private boolean isOver(World world, int message) {
        ExploredMember receiver = locals.get(world.members[messages.to(message)]);
        ExploredMember sender = locals.get(world.members[messages.from(message)]);
        return obsolete.isOver(receiver, sender, messages.get(message));
    }

    /** Verifies that no message discarded as obsolete could have had an effect. */
    void checkDiscarded() {
        for (int member = 0; member < locals.count(); member++) {
            ExploredMember receiver = locals.get(member);
            int number = Cluster.number(receiver.core.self());
            for (int message = 0; message < messages.count() && locals.isRepresentative(member); message++) {
                if (messages.to(message) == number) {
                    obsolete.check(receiver, messages.get(message));
                }
            }
        }
    }
}
