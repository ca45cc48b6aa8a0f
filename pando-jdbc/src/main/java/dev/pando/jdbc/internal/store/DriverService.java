package dev.pando.jdbc.internal.store;

import dev.pando.AccessRole;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.service.store.SharedStore;
import dev.pando.sqlite.internal.changes.Changes;
import dev.pando.sqlite.internal.changes.DriverChanges;
import java.nio.ByteBuffer;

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
     * @param changes empty if the transaction has only read, and needs proof that its state is still the latest.
     *     For a {@link StagedCommit}, see {@link DriverChanges#areStaged}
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
            implements Command<Boolean>, SharedStore.BinaryRequest {
        /** Reads the result of {@link #toBytes}. */
        public Commit(ByteBuffer in) {
            this(
                    BinaryFields.text(in),
                    new Head(in.getLong(), in.getLong()),
                    in.getLong(),
                    in.getLong(),
                    BinaryFields.bytes(in),
                    in.getLong(),
                    Afterwards.valueOf(BinaryFields.text(in)),
                    in.getLong());
        }

        @Override
        public boolean mayTravelAsBytes() {
            return changes.length > 0 && changes[0] == Changes.DATED_STATEMENTS;
        }

        @Override
        public byte[] toBytes() {
            return BinaryFields.encode(
                    owner, base.number(), base.tag(), tag, dateMs, changes, replayMs, afterwards.name(), leaseMs);
        }

        /** Returns whether this commit publishes a {@link StagedCommit}. */
        public boolean publishes() {
            return DriverChanges.areStaged(changes);
        }

        /** Returns the state after this commit. */
        public Head head() {
            return changes.length == 0 ? base : base.next(tag);
        }
    }

    /**
     * Adds a chunk to a {@link StagedCommit}. The chunk at offset 0 replaces any other commit. Returns false, and
     * changes nothing, unless the owner has the lock, the base is the latest state, and all earlier chunks are staged.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Stage(String owner, Head base, long tag, long dateMs, long totalBytes, long offset, byte[] chunk)
            implements Command<Boolean>, SharedStore.BinaryRequest {
        public Stage {
            if (offset < 0 || chunk.length == 0 || chunk.length > totalBytes - offset) {
                throw new IllegalArgumentException("A chunk must be a part of its commit's changes.");
            }
        }

        /** Reads the result of {@link #toBytes}. */
        public Stage(ByteBuffer in) {
            this(
                    BinaryFields.text(in),
                    new Head(in.getLong(), in.getLong()),
                    in.getLong(),
                    in.getLong(),
                    in.getLong(),
                    in.getLong(),
                    BinaryFields.bytes(in));
        }

        @Override
        public boolean mayTravelAsBytes() {
            return true;
        }

        @Override
        public byte[] toBytes() {
            return BinaryFields.encode(owner, base.number(), base.tag(), tag, dateMs, totalBytes, offset, chunk);
        }
    }

    /** Tells the leader that a member's {@link Preparation} has ended. */
    public record Prepared(long tag, String member) implements Command<Void>, SharedStore.Request {}

    /** Asks whether a staged commit may be published. */
    public record Verify(long tag) implements Command<Verdict>, SharedStore.Request {}

    /** The response to a {@link Verify}. */
    public enum Verdict {
        /** A {@link Commit} with this tag can follow. */
        VERIFIED,
        PREPARING,
        /** The commit is not staged, because its owner has lost the lock. */
        LOST
    }

    /** Abandons a staged commit. */
    public record Unstage(long tag) implements Command<Void>, SharedStore.Request {}

    /** Returns {@link WriteLock#activeHolder}. The driver also uses it as a barrier. */
    public record Holder() implements Query<String>, SharedStore.Request {}

    /** A commit has raw SQL, so an ordinary client must not send one. Members have every role. */
    public static final Service SERVICE = Service.named("jdbc")
            .command("pando.lock", Lock.class)
            .command("pando.unlock", Unlock.class)
            .command("pando.commit", Commit.class)
            .command("pando.stage", Stage.class)
            .command("pando.prepared", Prepared.class)
            .command("pando.verify", Verify.class)
            .command("pando.unstage", Unstage.class)
            .query("pando.holder", Holder.class)
            .requireRole(AccessRole.ADMIN, Lock.class)
            .requireRole(AccessRole.ADMIN, Unlock.class)
            .requireRole(AccessRole.ADMIN, Commit.class)
            .requireRole(AccessRole.ADMIN, Stage.class)
            .requireRole(AccessRole.ADMIN, Prepared.class)
            .requireRole(AccessRole.ADMIN, Verify.class)
            .requireRole(AccessRole.ADMIN, Unstage.class);

    private DriverService() {}
}
