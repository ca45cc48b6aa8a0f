package dev.pando.cli.lab.chaos;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.RaftException;
import java.util.Locale;

/** One call of one client, and what it was answered. */
sealed interface Call permits MapCall, AppendCall {
    /** What the client knows. */
    enum Outcome {
        /** It was done. */
        OK,
        /** It was not done, and will not be. */
        FAIL,
        /** It may have been done, or may be yet. */
        UNKNOWN;

        /** Of a write that has ended so. */
        static Outcome after(RaftException failure) {
            return failure.mayHaveTakenEffect() ? UNKNOWN : FAIL;
        }

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Who asked, from 0. */
    int client();

    /** When it was asked, since the run began. */
    long startNs();

    /** When it was answered, or given up. */
    long endNs();

    Outcome outcome();

    boolean isAcknowledgedWrite();

    /** A line of {@code --history}. */
    ObjectNode json();
}
