package dev.pando;

/**
 * The requested entries were compacted and replaced by a snapshot. No data is lost: start from the snapshot with
 * {@link Log#listenFromSnapshot} or {@link PandoClient#listenFromSnapshot}. A replicated map also throws it when a
 * listing or watch has fallen behind the map's history; {@link #snapshotIndex} is then the version after which that
 * history starts.
 */
public final class CompactedException extends RaftException {
    private static final long serialVersionUID = 1L;

    private final long snapshotIndex;

    /** @param snapshotIndex the index of the last entry that the snapshot covers */
    public CompactedException(String message, long snapshotIndex) {
        super(message, false);
        this.snapshotIndex = snapshotIndex;
    }

    /** Returns the last index covered by the snapshot that replaced the entries. A newer snapshot may exist by now. */
    public long snapshotIndex() {
        return snapshotIndex;
    }
}
