package dev.pando.testkit.oracle;

/** A bit set of the calls, each represented by its {@link Window}, that the {@link Search} has linearized so far. */
final class LinearizedSet {
    private final long[] words;

    /** The highest word that has ever had a bit set. Only increases. */
    private int highestWord;

    LinearizedSet(int windows) {
        words = new long[(windows + Long.SIZE - 1) / Long.SIZE];
    }

    void add(int window) {
        int word = window / Long.SIZE;
        words[word] |= 1L << window;
        highestWord = Math.max(highestWord, word);
    }

    void remove(int window) {
        words[window / Long.SIZE] &= ~(1L << window);
    }

    /**
     * Returns this set and a state as a memoization key. Windows are placed roughly in order, so few words are neither
     * full nor empty. Only those are copied: from the word of the first missing window to the last nonzero word.
     */
    <S> SearchConfiguration<S> with(S state, int firstMissing) {
        int from = firstMissing / Long.SIZE;
        int to = Math.min(highestWord + 1, words.length);
        while (to > from && words[to - 1] == 0) {
            to--;
        }
        long[] middle = new long[Math.max(0, to - from)];
        System.arraycopy(words, from, middle, 0, middle.length);
        return new SearchConfiguration<>(from, middle, state);
    }
}
