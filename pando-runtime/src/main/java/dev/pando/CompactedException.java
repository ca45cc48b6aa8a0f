package dev.pando;

/**
 * The requested entries were compacted. Continue at {@link #firstIndex}, or start from the snapshot that replaced them
 * with {@link Log#listenFromSnapshot} or {@link PandoClient#listenFromSnapshot}. After retention, that snapshot has no
 * events. A replicated map also throws it when a
 * listing or watch has fallen behind the map's history; {@link #snapshotIndex} is then the version after which that
 * history starts.
 *
 * @apiNote Application API.
 */
public final class CompactedException extends RaftException {
    private static final long serialVersionUID = 1L;

    private final long snapshotIndex;
    private final long firstIndex;

    /** @param snapshotIndex the index of the last entry that the snapshot covers */
    public CompactedException(String message, long snapshotIndex) {
        this(message, snapshotIndex, snapshotIndex + 1);
    }

    /** @param firstIndex the first index that is still available */
    public CompactedException(String message, long snapshotIndex, long firstIndex) {
        super(message, false);
        this.snapshotIndex = snapshotIndex;
        this.firstIndex = firstIndex;
    }

    /** Returns the first index that the member still had. The snapshot may cover it too. */
    public long firstIndex() {
        return firstIndex;
    }

    /** Returns the last index covered by the snapshot that replaced the entries. A newer snapshot may exist by now. */
    public long snapshotIndex() {
        return snapshotIndex;
    }
}
