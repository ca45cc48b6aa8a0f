package dev.pando.runtime.context;

import dev.pando.core.Event;
import dev.pando.core.Outcome;
import dev.pando.core.RaftCore;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.env.ReplicaBudgets;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What a component may ask of its node: the event loop, the Raft core, the node's settings and ways to send packets. It
 * gives no access to other components; a component receives those as constructor arguments. Methods run on the node's
 * event loop unless they say otherwise.
 */
public interface NodeContext {
    /** Any thread. */
    EventLoop loop();

    /** Any thread. */
    MemberLogger log();

    // Settings. Any thread.

    NodeConfig config();

    EntryLimit entryLimit();

    ElectionTimeouts electionTimeouts();

    ReplicaBudgets budgets();

    MemberId self();

    ClusterId cluster();

    long group();

    /** The address at which other members reach this one. */
    String advertised();

    // State

    /** The Raft core, for reading only: events go through {@link #step}, {@link #request} and {@link #propose}. */
    RaftCore core();

    /** The configuration in effect, which may be uncommitted. */
    Configuration configuration();

    /**
     * The protocol level that no later leader can undo. It gates whatever may be sent to another leader. What a leader
     * appends may use the level of {@link #configuration}, because it is truncated together with that level.
     */
    default int committedLevel() {
        return core().committedConfiguration().configuration().level();
    }

    boolean isLeader();

    long term();

    long commitIndex();

    long appliedIndex();

    /** Whether the last applied entry belongs to the current term. */
    boolean hasAppliedOwnTerm();

    /** Whether writes to disk or compaction lag so far that the node should accept no more entries. */
    boolean isFarBehind();

    /** Whether the member is this one, or has responded to this leader within the last election timeout. */
    boolean isResponsive(MemberId member);

    boolean isStopped();

    /** Runs a task on the node's loop, unless the node has stopped by then. Called on any thread. */
    default void executeUnlessStopped(Runnable task) {
        loop().execute(() -> {
            if (!isStopped()) {
                task.run();
            }
        });
    }

    // Requests to the Raft core

    /** Passes an event to the Raft core. All events go through this method. */
    void step(Event event);

    long nextRequestId();

    /** Steps the core with a request, which is built from a new request id. The outcome arrives later on the loop. */
    void request(LongFunction<Event> event, Consumer<Outcome> onOutcome);

    /**
     * Requests an orderly transfer of this member's leadership, which first waits briefly for running deliveries. There is
     * no outcome if the leadership ends meanwhile.
     *
     * @param target null to let the Raft core choose
     */
    void transferLeadership(@Nullable MemberId target, Consumer<Outcome> onOutcome);

    /**
     * Starts no more deliveries under this leadership, and runs a task after a brief wait for the running ones. The task
     * does not run if the leadership ends meanwhile.
     */
    void endDeliveries(Runnable then);

    /** Appends to this leader's log. Returns the first entry's index, or 0 if the leader cannot accept entries now. */
    long propose(Proposal proposal);

    /** Reports to the core's observer that a read is about to be served on the leader's lease alone. */
    void servesByLease();

    // Sending

    /** Sends a response over the connection that the request arrived on. */
    void respond(Connection connection, Packet packet);

    /** Returns false if no leader is known or connected. */
    boolean sendToLeader(Packet packet);

    /** Sends over the outbound or the inbound connection to the member. Returns false if neither is open. */
    boolean sendTo(MemberId member, Packet packet);

    /** Sends followers any delayed commit-index update, because a reader is about to wait for that index. */
    void flushCommitIndex();

    /** Builds rejections that name the current leader. */
    Rejections rejections();

    // Stopping

    /** Records the failure and stops the member. */
    void fail(Throwable cause);

    /** Stops the member because its storage failed. */
    void storageFailed(IOException cause);

    /** Stops the member permanently. The cause is null if the application asked for the stop. */
    void stop(@Nullable Throwable cause);
}
