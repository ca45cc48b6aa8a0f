package dev.pando.runtime.env;

import dev.pando.core.Event;
import dev.pando.core.RaftCore;
import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.storage.store.LogStore;
import java.util.List;

/**
 * Observes every step of a member's Raft core, so that the simulator can check invariants. It must change nothing.
 * Production uses {@link #NONE}.
 *
 * <p>Called on the node's loop, except for {@link #onStart} and {@link #onPersisted}.
 *
 * <p>An observer outside the member would miss a vote that is sent before it is durable.
 */
public interface CoreObserver {
    CoreObserver NONE = new CoreObserver() {};

    /** The core was created from the state that the store recovered. Called by the thread that starts the member. */
    default void onStart(RaftCore core, LogStore store) {}

    /** The core is about to process an event. */
    default void beforeStep(RaftCore core, Event event) {}

    /** The core produced a {@link Ready}, which the node has not processed yet. */
    default void onReady(RaftCore core, Ready ready) {}

    /** The store reported this batch as durable. Called on the writer's loop. */
    default void onPersisted(List<Ready.Persist> batch) {}

    /** A message is about to be sent. */
    default void beforeSend(RaftCore core, Message message) {}

    /** A snapshot was received completely from another member; the core is about to be notified. */
    default void onSnapshotFetched(RaftCore core, MemberId from) {}

    /** A snapshot is about to replace the applied state up to its index. */
    default void beforeSnapshotInstall(RaftCore core, SnapshotPoint point) {}

    /** A read index is about to be returned on the leader's lease alone, without a quorum round (§6.4.1). */
    default void beforeLeaseRead(RaftCore core) {}

    /** A hosted replica has become quiescent. */
    default void onQuiesced(RaftCore core) {}

    /** A quiescent replica is about to resume its ticks. Not called if it stops instead. */
    default void beforeWake(RaftCore core, WakeCause cause) {}

    /** These entries are about to be applied. */
    default void beforeApply(RaftCore core, List<LogEntry> entries) {}

    /** The member is stopping. Its queued writes still finish. */
    default void onStop() {}
}
