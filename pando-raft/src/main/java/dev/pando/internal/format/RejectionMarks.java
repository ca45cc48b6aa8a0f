package dev.pando.internal.format;

/** Phrases that give the kind of a rejection or halt. They are text so that older clients can decode them. */
public final class RejectionMarks {
    public static final String QUOTA = "Quota exceeded. ";
    public static final String JOIN_REJECTED = "The cluster refused the join request. ";
    public static final String HALT_LIMIT = "The log has reached its size limit";
    public static final String REBUILDING = "to be rebuilt from a snapshot";
    public static final String WRONG_SNAPSHOT = "compact the leader's log";
    public static final String RESULT_WITHHELD = "The command is committed, but this member withholds its result. ";

    private RejectionMarks() {}
}
