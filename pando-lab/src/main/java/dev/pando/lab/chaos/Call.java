package dev.pando.lab.chaos;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.RaftException;
import java.util.Locale;

/** One client call in a chaos run: when it started and ended, and whether it took effect. */
sealed interface Call permits MapCall, AppendCall {
    /** The outcome as the client sees it. */
    enum Outcome {
        /** The call took effect. */
        OK,
        /** The call did not take effect and never will. */
        FAIL,
        /** The call may have taken effect, or may still do so. */
        UNKNOWN;

        /** The outcome of a write that failed with this exception. */
        static Outcome after(RaftException failure) {
            return failure.mayHaveTakenEffect() ? UNKNOWN : FAIL;
        }

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The calling client's number, from 0. */
    int client();

    /** When the call started, relative to the start of the run. */
    long startNs();

    /** When the call returned or was abandoned. */
    long endNs();

    Outcome outcome();

    boolean isAcknowledgedWrite();

    /** The call as a line of {@code --history}. */
    ObjectNode json();
}
