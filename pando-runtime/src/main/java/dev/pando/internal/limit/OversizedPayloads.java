package dev.pando.internal.limit;

import dev.pando.EntryTooLargeException;
import dev.pando.NotDoneException;
import dev.pando.RaftException;

/** Words the failure of a payload that exceeds the maximum entry size, and recognizes it in a leader's rejection. */
public final class OversizedPayloads {
    /** Tells the caller what to do. */
    public static final String REMEDY =
            " Split the payload, or raise maxEntryBytes (--max-entry) on all members, in a rolling restart.";

    /** Leaders of every release begin their rejection with these words. */
    private static final String PREFIX = "A payload has ";

    private OversizedPayloads() {}

    /** Returns the reason that a leader sends. */
    public static String reason(int bytes, int limit) {
        return PREFIX + bytes + " bytes; this cluster's limit is " + limit + ".";
    }

    public static boolean isReason(String rejection) {
        return rejection.startsWith(PREFIX);
    }

    /** Returns the failure of a payload that the leader rejected, for its size or for any other reason. */
    public static RaftException failureFor(String rejection) {
        return isReason(rejection) ? new EntryTooLargeException(rejection + REMEDY) : new NotDoneException(rejection);
    }
}
