package dev.pando.campaigns.explore;

/**
 * Interns each distinct {@link SafetyHistory} under an int id, and stores its hash under each permutation of member
 * names.
 */
final class Histories extends Interner<SafetyHistory> {
    Histories(Permutations permutations) {
        super(permutations, Hashes.HISTORY);
    }

    int number(SafetyHistory history) {
        Integer known = find(history);
        return known != null ? known : addAll(p -> history.renamed(permutations.get(p)));
    }
}
