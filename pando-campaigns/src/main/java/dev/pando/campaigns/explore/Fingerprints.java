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

    /** The sums for the most recent world, by permutation. */
    private final long[] all;

    Fingerprints(Bounds bounds, Permutations permutations, LocalSteps locals, Messages messages, Histories histories) {
        this.locals = locals;
        this.messages = messages;
        this.histories = histories;
        isOrdered = bounds.network() == Network.ORDERED;
        all = new long[permutations.count()];
    }

    long of(World world) {
        long used = Hashes.of(Hashes.USED, world.used);
        for (int p = 0; p < all.length; p++) {
            long sum = used + histories.hash(world.history, p);
            for (int member : world.members) {
                sum += locals.hash(member, p);
            }
            for (int i = 0; i < world.messageCount; i++) {
                long hash = messages.hash(world.messages[i], p);
                sum += isOrdered ? Hashes.mix(hash + positionInLink(world, i)) : hash;
            }
            all[p] = sum;
        }
        long least = all[0];
        for (int p = 1; p < all.length; p++) {
            least = Math.min(least, all[p]);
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

    /** Returns how many distinct worlds share the most recent fingerprint through renaming members. */
    int worlds() {
        int worlds = 0;
        for (int p = 0; p < all.length; p++) {
            boolean isNew = true;
            for (int q = 0; q < p; q++) {
                isNew &= all[q] != all[p];
            }
            worlds += isNew ? 1 : 0;
        }
        return worlds;
    }
}
