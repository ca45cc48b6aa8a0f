package dev.pando.jdbc.internal.connection;

import dev.pando.jdbc.internal.store.Head;
import dev.pando.jdbc.internal.transaction.Proposal;
import org.jspecify.annotations.Nullable;

/**
 * Holds one connection's {@code PRAGMA data_version}, which changes when the connection sees another one's commit. The
 * SQLite connections that run its statements are shared, so their counters do not show that. One thread uses it at a
 * time.
 */
final class DataVersion {
    /** The state at the latest report, advanced by the connection's own commits on it; null before the first report. */
    private @Nullable Head known;

    private long version;

    /** Returns the version for the state that the connection sees now. */
    long at(Head seen) {
        if (!seen.equals(known)) {
            known = seen;
            version++;
        }
        return version;
    }

    void onOwnCommit(Proposal accepted) {
        if (accepted.base().equals(known)) {
            known = accepted.head();
        }
    }
}
