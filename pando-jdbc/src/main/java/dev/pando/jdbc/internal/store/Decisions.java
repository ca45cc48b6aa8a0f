package dev.pando.jdbc.internal.store;

import dev.pando.CommandRejectedException;
import dev.pando.NotDoneException;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.internal.service.Attendance;
import dev.pando.service.Command;
import dev.pando.service.store.Attempt;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.SharedStore;
import dev.pando.sqlite.internal.changes.ChangesReader;
import dev.pando.sqlite.internal.changes.DriverChanges;
import java.sql.Connection;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the leader's decisions for one batch of commands: who gets the {@link WriteLock}, which commits are accepted,
 * and when the application's command handlers run. Used on the state machine thread.
 */
final class Decisions {
    private static final Logger log = LoggerFactory.getLogger(Decisions.class);

    private static final byte[] NO_CHANGES = {};
    private static final String NO_SENDER = "";

    /** A staged commit takes space in the log, in its chunks, in SQLite's write-ahead log and in the database. */
    private static final int COPIES_OF_STAGED = 4;

    private final DriverStore store;
    private final SharedWriter writer;
    private final Attendance members;

    /** The latest state, including the commits of the batch so far. A handler's changes count as one. */
    private Head head;

    private WriteLock lock;

    /** Null if no commit is staged. It must end at the same changes as in {@link Staging#follow}. */
    private @Nullable StagedCommit staged;

    /** Whether the batch publishes a staged commit. The connection lacks those changes, so no SQL may follow. */
    private boolean hasPublished;

    Decisions(DriverStore store, Attendance members, Head head) {
        this.store = store;
        this.writer = store.writer;
        this.members = members;
        this.head = head;
        this.lock = store.lock();
        this.staged = StagedCommit.ifCurrent(store.staging.staged(), head, lock);
    }

    private void moveTo(Head nextHead, WriteLock nextLock) {
        head = nextHead;
        lock = nextLock;
        staged = StagedCommit.ifCurrent(staged, head, lock);
    }

    WriteLock lock() {
        return lock;
    }

    /** Removes {@link DeadOwners} from the lock. Returns the encoded change, which is empty if there is none. */
    byte[] removeDeadOwners(long nowMs) {
        WriteLock next = withoutAbsent(lock, NO_SENDER, nowMs);
        if (!next.holder().equals(lock.holder())) {
            log.info("Taking the write lock from {}, which is down or no longer a member.", lock.holdingMember());
        }
        return changeLock(next, null).changes();
    }

    private WriteLock withoutAbsent(WriteLock next, String sender, long nowMs) {
        return DeadOwners.withoutAbsent(lock, next, sender, members, nowMs);
    }

    SharedStore.Evaluated decide(Attempt attempt, Command<?> request, long nowMs) {
        return switch (request) {
            case DriverService.Commit commit -> commit(attempt, commit, nowMs);
            case DriverService.Lock wanted -> lock(wanted, nowMs);
            case DriverService.Unlock unlock ->
                changeLock(withoutAbsent(lock.without(unlock.owner(), nowMs), NO_SENDER, nowMs), null);
            case DriverService.Stage chunk -> stage(attempt, chunk);
            case DriverService.Prepared report -> noteReport(report);
            case DriverService.Verify verify -> verify(verify.tag(), nowMs);
            case DriverService.Unstage unstage -> unstage(unstage.tag());
            default -> throw new IllegalArgumentException("The driver has no command " + request + ".");
        };
    }

    private SharedStore.Evaluated lock(DriverService.Lock wanted, long nowMs) {
        WriteLock requested = DeadOwners.withoutEarlierRuns(lock, wanted.owner(), nowMs)
                .requestedBy(new WriteLock.Request(wanted.owner(), wanted.leaseMs()), nowMs);
        WriteLock next = withoutAbsent(requested, wanted.owner(), nowMs);
        return changeLock(next, new DriverService.Turn(next.holder(), next.expiresMs() - nowMs));
    }

    private SharedStore.Evaluated changeLock(WriteLock next, @Nullable Object result) {
        byte[] changes = next.equals(lock) ? NO_CHANGES : new DriverChanges(next.encode(), 0, 0, NO_CHANGES).encode();
        moveTo(head, next);
        return new SharedStore.Evaluated(result, changes);
    }

    /** Returns the staged commit if it has this tag, and otherwise null. */
    private @Nullable StagedCommit stagedWith(long tag) {
        return staged != null && staged.tag() == tag ? staged : null;
    }

    private SharedStore.Evaluated stage(Attempt attempt, DriverService.Stage request) {
        if (attempt.protocolLevel() < FeatureLevel.STAGED_COMMITS) {
            throw new CommandRejectedException("A staged commit needs protocol level " + FeatureLevel.STAGED_COMMITS
                    + ", but the cluster is at level " + attempt.protocolLevel() + ".");
        }
        boolean isFirst = request.offset() == 0;
        StagedCommit before =
                isFirst ? StagedCommit.ifCurrent(StagedCommit.before(request), head, lock) : stagedWith(request.tag());
        boolean isNext = before != null
                && before.receivedBytes() == request.offset()
                && before.totalBytes() == request.totalBytes();
        if (!isNext) {
            return new SharedStore.Evaluated(false, NO_CHANGES);
        }
        if (isFirst && store.freeBytes() / COPIES_OF_STAGED < request.totalBytes()) {
            throw new NotDoneException(EffectStore.DISK_FULL + " The transaction has " + request.totalBytes()
                    + " bytes, and needs " + COPIES_OF_STAGED + " times as much space.");
        }
        StagedCommit next = Objects.requireNonNull(before).withChunk(request.chunk().length);
        byte[] changes = new StagedCommit.Step(next, request.chunk()).encode();
        attempt.checkLimits(changes.length);
        staged = next;
        return new SharedStore.Evaluated(true, changes);
    }

    private SharedStore.Evaluated noteReport(DriverService.Prepared report) {
        StagedCommit current = stagedWith(report.tag());
        if (current != null) {
            store.verifier.noteReport(current, report.member(), members);
        }
        return new SharedStore.Evaluated(null, NO_CHANGES);
    }

    /** The verdict is replicated, so that a later leader accepts the commit even if it has not prepared it. */
    private SharedStore.Evaluated verify(long tag, long nowMs) {
        StagedCommit current = stagedWith(tag);
        if (current == null || !current.isComplete()) {
            return new SharedStore.Evaluated(DriverService.Verdict.LOST, NO_CHANGES);
        }
        if (!current.isVerified() && !store.verifier.mayPublish(current, store.staging.preparation(), members, nowMs)) {
            return new SharedStore.Evaluated(DriverService.Verdict.PREPARING, NO_CHANGES);
        }
        staged = current.verified();
        return new SharedStore.Evaluated(
                DriverService.Verdict.VERIFIED, new StagedCommit.Step(staged, NO_CHANGES).encode());
    }

    private SharedStore.Evaluated unstage(long tag) {
        if (stagedWith(tag) == null) {
            return new SharedStore.Evaluated(null, NO_CHANGES);
        }
        staged = null;
        return new SharedStore.Evaluated(null, new StagedCommit.Step(null, NO_CHANGES).encode());
    }

    /** Every accepted transaction has run on exactly its predecessor's state, which makes all of them serializable. */
    private SharedStore.Evaluated commit(Attempt attempt, DriverService.Commit commit, long nowMs) {
        boolean isLockedOut = !lock.holder().isEmpty() && !lock.holder().equals(commit.owner());
        if (!commit.base().equals(head) || isLockedOut || !canCheck(commit)) {
            return new SharedStore.Evaluated(false, NO_CHANGES);
        }
        long appliedMs = nowMs + commit.replayMs(); // the next lease must not pass while the members apply this commit
        WriteLock.Request request = new WriteLock.Request(commit.owner(), commit.leaseMs());
        WriteLock wanted = switch (commit.afterwards()) {
            case RELEASE -> lock.without(commit.owner(), appliedMs);
            case KEEP -> lock.requestedBy(request, appliedMs);
            case PASS -> lock.without(commit.owner(), appliedMs).requestedBy(request, appliedMs);
        };
        WriteLock next = withoutAbsent(wanted, commit.owner(), appliedMs);
        if (commit.changes().length == 0) {
            return changeLock(next, true);
        }
        byte[] changes = new DriverChanges(next.encode(), commit.tag(), commit.dateMs(), commit.changes()).encode();
        attempt.checkLimits(changes.length);
        if (commit.publishes()) {
            hasPublished = true;
        } else {
            store.verified.verify(attempt, commit);
        }
        moveTo(commit.head(), next);
        return new SharedStore.Evaluated(true, changes);
    }

    private boolean canCheck(DriverService.Commit commit) {
        if (commit.publishes()) {
            StagedCommit current = stagedWith(commit.tag());
            return current != null && current.isVerified();
        }
        return commit.changes().length == 0 || fitsBatch(new ChangesReader(commit.changes()).hasForeignKeys());
    }

    private boolean fitsBatch(boolean hasForeignKeys) {
        if (hasPublished) {
            return false;
        }
        if (!writer.isReserved()) {
            return true;
        }
        return writer.reserve().canEvaluateWith(hasForeignKeys);
    }

    SharedStore.Admission admit(long session, long nowMs) {
        if (lock.isOpenToHandlers() && !fitsBatch(store.handlersHaveForeignKeys)) {
            return new SharedStore.Admission(1, NO_CHANGES);
        }
        WriteLock next = withoutAbsent(lock.requestedByHandler(session, nowMs), NO_SENDER, nowMs);
        byte[] changes = changeLock(next, null).changes();
        boolean mayRun = lock.isOpenToHandlers() && fitsBatch(store.handlersHaveForeignKeys);
        return new SharedStore.Admission(mayRun ? 0 : Math.max(1, lock.expiresMs() - nowMs), changes);
    }

    byte[] runHandler(Attempt attempt, EffectStore.Update<Connection> handler) throws Exception {
        byte[] changes = writer.reserve().evaluate(attempt, handler);
        if (changes.length > 0) {
            moveTo(head.afterHandler(), lock);
        }
        return changes;
    }
}
