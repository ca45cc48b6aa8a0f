package dev.pando.jdbc.internal.transaction;

import dev.pando.jdbc.internal.store.Head;
import dev.pando.jdbc.internal.store.WriteLock;

/** What the local member has applied, and whether it can serve. No method blocks. */
public interface MemberView {
    /** Whether a member's calls to its cluster succeed. */
    enum Health {
        SERVING,
        /** The member is in touch with a majority, but is still applying earlier entries. */
        BEHIND,
        /** The member has stopped or halted, cannot write its disk, or cannot reach a majority. */
        UNAVAILABLE
    }

    WriteLock lock();

    /** Returns an object that identifies the lock's current grant. Each change of the holder replaces it. */
    Object grant();

    Head head();

    Health health();
}
