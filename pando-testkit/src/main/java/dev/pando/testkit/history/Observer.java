package dev.pando.testkit.history;

import dev.pando.core.Event;
import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import java.util.List;

/**
 * Observes what the members of a simulation run log, send and commit, and throws a {@link dev.pando.testkit.Violation}
 * if a check fails.
 */
public interface Observer {
    /**
     * Called when a member starts from its recovered state. The history still holds the previous durable state.
     *
     * @param found all recovered entries
     */
    default void onStart(MemberHistory member, HardState foundHardState, List<LogEntry> found) {}

    /** Called before the Raft core processes an event. */
    default void beforeStep(MemberHistory member, Event event) {}

    /**
     * Called when the Raft core emits a Ready. {@link MemberHistory#log} already includes it, while
     * {@link MemberHistory#reportedCommit} is still that of the previous Ready.
     */
    default void onReady(MemberHistory member, Ready ready) {}

    /** Called, in index order, when this member is the first to commit an entry. */
    default void onCommit(MemberHistory member, LogEntry entry) {}

    /** Called when the store reports a write as durable, before {@link MemberHistory#durable} includes it. */
    default void onPersisted(MemberHistory member, Ready.Persist persist) {}

    /** Called before a message is passed to the network. */
    default void beforeSend(MemberHistory member, Message message) {}

    /** Called when a complete snapshot has been received from another member. */
    default void onSnapshotFetched(MemberHistory member, MemberId from) {}

    /**
     * Called before a snapshot is installed in place of applying the entries that it covers.
     * {@link MemberHistory#applied} still has its previous value.
     */
    default void beforeSnapshotInstall(MemberHistory member, SnapshotPoint point) {}

    /** Called before this leader serves a read index based only on its lease. */
    default void beforeLeaseRead(MemberHistory member) {}

    /** Called before entries are applied. {@link MemberHistory#applied} still has its previous value. */
    default void beforeApply(MemberHistory member, List<LogEntry> entries) {}

    /** Called before a member's process ends. */
    default void beforeProcessEnd(MemberHistory member) {}

    /** Called periodically, for checks that are too expensive for every step. */
    default void scan() {}
}
