package dev.pando.runtime.snapshot;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.membership.MemberId;

/** Receives the snapshot components' reports of compaction, fetches and installs. Called on the node's event loop. */
public interface SnapshotListener {
    /** The stored log now begins after this index. */
    void compacted(long base);

    /** A snapshot has been received completely and verified. */
    void fetched(MemberId from, SnapshotPoint point);

    /**
     * A snapshot's state replaces that of all entries up to its index.
     *
     */
    void installed(AppliedState state);

    /** Files that the log no longer needs were deleted, so a write that failed on a full disk may succeed now. */
    void diskSpaceFreed();
}
