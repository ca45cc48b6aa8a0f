package dev.pando.jdbc.internal.transaction;

import dev.pando.jdbc.internal.store.Head;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A connection's claim to the write lock across its transactions, for a migration tool. The member renews that lock by
 * itself and never passes it on, however slow the migration is. The migration's thread may use further connections.
 *
 * <p>A very long pause or partition can still cost the member its lock, and another member may then run the same migration.
 * Once another member has written, this one therefore commits nothing until the tool has given up.
 *
 * <p>Each statement on the tool's connection takes the lock. So even a read on it fails with SQLState 55006 while the
 * migration has uncommitted writes on a second connection.
 */
public final class MigrationLock {
    enum State {
        /** The connection has not had the write lock yet. */
        WANTED,
        HELD,
        /** Another member has written since the lock was first held. */
        LOST,
        /** The connection no longer needs the lock. */
        RELEASED
    }

    private State state = State.WANTED;
    /** The latest accepted state that this member has made or found; null while the lock is wanted. */
    private @Nullable Head head;
    /** The connection's latest transaction that has had the lock; null while the lock is wanted. */
    private @Nullable TrackedTransaction latest;

    public MigrationLock() {}

    State state() {
        return state;
    }

    /** Called whenever one of the connection's transactions has received the lock. */
    void usedBy(TrackedTransaction transaction, Head applied) {
        latest = transaction;
        if (state == State.WANTED) {
            state = State.HELD;
            head = applied;
        }
    }

    /** Returns whether a transaction may take its turn. While one of the tool's is open, only its thread writes. */
    boolean admits(TrackedTransaction other) {
        TrackedTransaction own = Objects.requireNonNull(latest);
        if (equals(other.migration) || other.thread().equals(own.thread())) {
            return true;
        }
        return own.isOver() && !other.isMigration();
    }

    void ownCommitAccepted(Head next) {
        if (next.number() > Objects.requireNonNull(head).number()) {
            head = next;
        }
    }

    /** Marks the lock as lost if another member has written. Ignores older states, which a new store may show. */
    void check(Head applied, PendingCommits pending) {
        Head known = Objects.requireNonNull(head);
        if (applied.number() > known.number() && !pending.leadTo(applied)) {
            state = State.LOST;
        }
    }

    void release() {
        state = State.RELEASED;
    }
}
