package dev.pando.jdbc.internal.store;

import dev.pando.AccessRole;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.service.store.SharedStore;

/** Declares the requests with which the driver's members lock and commit. {@link Decisions} runs the commands. */
public final class DriverService {
    private static final int MAX_OWNER_CHARS = 400;

    /** Requests or renews the write lock. */
    public record Lock(String owner, long leaseMs) implements Command<Turn>, SharedStore.Request {
        public Lock {
            if (owner.isEmpty()
                    || owner.length() > MAX_OWNER_CHARS
                    || owner.lines().count() > 1
                    || leaseMs <= 0) {
                throw new IllegalArgumentException("A lock needs an owner of one line, and a positive lease.");
            }
        }
    }

    /** The response to a {@link Lock}: the owner that holds the lock, and the rest of its lease. */
    public record Turn(String holder, long remainingMs) {}

    /** Releases the write lock, or stops waiting for it. */
    public record Unlock(String owner) implements Command<Void>, SharedStore.Request {}

    /** What becomes of the lock when a commit is accepted. */
    public enum Afterwards {
        RELEASE,
        KEEP,
        /** The next in the queue receives it, and the owner waits for it again. */
        PASS
    }

    /**
     * Commits a transaction. Returns false, and changes nothing, if the database has changed or another process has the
     * lock.
     *
     * @param base the state on which the transaction has run
     * @param tag see {@link Head#tag}
     * @param changes empty if the transaction has only read, and needs proof that its state is still the latest
     * @param replayMs how long the leader and then another member may need to repeat the statements
     * @param leaseMs the owner's next lease, unless it releases the lock
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Commit(
            String owner,
            Head base,
            long tag,
            long dateMs,
            byte[] changes,
            long replayMs,
            Afterwards afterwards,
            long leaseMs)
            implements Command<Boolean>, SharedStore.Request {
        /** Returns the state after this commit. */
        public Head head() {
            return changes.length == 0 ? base : base.next(tag);
        }
    }

    /** Returns {@link WriteLock#activeHolder}. The driver also uses it as a barrier. */
    public record Holder() implements Query<String>, SharedStore.Request {}

    /** A commit has raw SQL, so an ordinary client must not send one. Members have every role. */
    public static final Service SERVICE = Service.named("jdbc")
            .command("pando.lock", Lock.class)
            .command("pando.unlock", Unlock.class)
            .command("pando.commit", Commit.class)
            .query("pando.holder", Holder.class)
            .requireRole(AccessRole.ADMIN, Lock.class)
            .requireRole(AccessRole.ADMIN, Unlock.class)
            .requireRole(AccessRole.ADMIN, Commit.class);

    private DriverService() {}
}
