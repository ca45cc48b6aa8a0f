package dev.pando.testkit.oracle;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A state of the linearizability {@link Search}: the set of calls linearized so far, in any order, and the
 * {@link Model} state after them. The rest of the search depends on nothing else, so each configuration is explored
 * only once.
 */
final class SearchConfiguration<S> {
    /** The number of leading bit-set words in which every window is placed. */
    private final int fullWords;

    /** The words that follow the full ones. No later window is placed. */
    private final long[] words;

    private final S state;
    private final int hash;

    SearchConfiguration(int fullWords, long[] words, S state) {
        this.fullWords = fullWords;
        this.words = words;
        this.state = state;
        hash = (Arrays.hashCode(words) * 31 + fullWords) * 31 + state.hashCode();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SearchConfiguration<?> that
                && hash == that.hash
                && fullWords == that.fullWords
                && Arrays.equals(words, that.words)
                && state.equals(that.state);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
