package dev.pando.jdbc.internal.store;

/** A commit that this member has sent, and on which its next transactions may build before it is durable. Thread-safe. */
public final class PendingCommit {
    /** What the member knows of the commit. It starts as {@link #UNDECIDED}, and changes only once. */
    public enum Decision {
        UNDECIDED,
        /** The commit is durable, and this member has applied it. */
        ACCEPTED,
        REJECTED,
        /** The member has lost its session or has stopped, and will never receive the decision. */
        UNKNOWN
    }

    private final DriverService.Commit commit;
    private final long workNanos;
    private volatile Decision decision = Decision.UNDECIDED;

    /** @param workNanos how long its statements have taken */
    public PendingCommit(DriverService.Commit commit, long workNanos) {
        this.commit = commit;
        this.workNanos = workNanos;
    }

    public DriverService.Commit commit() {
        return commit;
    }

    public boolean hasChanges() {
        return commit.changes().length > 0;
    }

    long workNanos() {
        return workNanos;
    }

    public Decision decision() {
        return decision;
    }

    public void decide(Decision made) {
        decision = made;
    }
}
