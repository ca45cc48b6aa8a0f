package dev.pando.campaigns.explore;

/**
 * Computes the 64-bit fingerprint of a {@link World}, which is the same for worlds that differ only in member names.
 * For each permutation of the names it sums the hashes of the world's parts, and then takes the smallest sum.
 */
final class Fingerprints {
    private final LocalSteps locals;
    private final Messages messages;
    private final Histories histories;

    private final boolean isOrdered;

    private final int permutationCount;

    Fingerprints(Bounds bounds, Permutations permutations, LocalSteps locals, Messages messages, Histories histories) {
        this.locals = locals;
        this.messages = messages;
        this.histories = histories;
        isOrdered = bounds.network() == Network.ORDERED;
        permutationCount = permutations.count();
    }

    long of(World world) {
        long used = Hashes.of(Hashes.USED, world.used);
        long least = Long.MAX_VALUE;
        for (int p = 0; p < permutationCount; p++) {
            long sum = used + histories.hash(world.history, p);
            for (int member : world.members) {
                sum += locals.hash(member, p);
            }
            for (int i = 0; i < world.messageCount; i++) {
                long hash = messages.hash(world.messages[i], p);
                sum += isOrdered ? Hashes.mix(hash + positionInLink(world, i)) : hash;
            }
            least = Math.min(least, sum);
        }
        return least;
    }

    private int positionInLink(World world, int position) {
        int link = messages.link(world.messages[position]);
        int before = 0;
        for (int i = 0; i < position; i++) {
            before += messages.link(world.messages[i]) == link ? 1 : 0;
        }
        return before;
    }
}
