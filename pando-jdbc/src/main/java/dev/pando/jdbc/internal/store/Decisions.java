package dev.pando.jdbc.internal.store;

import dev.pando.internal.service.Attendance;
import dev.pando.service.Command;
import dev.pando.service.store.Attempt;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.SharedStore;
import dev.pando.sqlite.internal.changes.ChangesReader;
import dev.pando.sqlite.internal.changes.DriverChanges;
import java.sql.Connection;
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

    private final SharedWriter writer;
    private final boolean handlersHaveForeignKeys;
    private final Attendance members;

    /** The latest state, including the commits of the batch so far. A handler's changes count as one. */
    private Head head;

    private WriteLock lock;

    Decisions(SharedWriter writer, boolean handlersHaveForeignKeys, Attendance members, Head head, WriteLock lock) {
        this.writer = writer;
        this.handlersHaveForeignKeys = handlersHaveForeignKeys;
        this.members = members;
        this.head = head;
        this.lock = lock;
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
        if (request instanceof DriverService.Commit commit) {
            return commit(attempt, commit, nowMs);
        }
        if (request instanceof DriverService.Lock wanted) {
            WriteLock requested = DeadOwners.withoutEarlierRuns(lock, wanted.owner(), nowMs)
                    .requestedBy(new WriteLock.Request(wanted.owner(), wanted.leaseMs()), nowMs);
            WriteLock next = withoutAbsent(requested, wanted.owner(), nowMs);
            return changeLock(next, new DriverService.Turn(next.holder(), next.expiresMs() - nowMs));
        }
        WriteLock released = lock.without(((DriverService.Unlock) request).owner(), nowMs);
        return changeLock(withoutAbsent(released, NO_SENDER, nowMs), null);
    }

    private SharedStore.Evaluated changeLock(WriteLock next, @Nullable Object result) {
        byte[] changes = next.equals(lock) ? NO_CHANGES : new DriverChanges(next.encode(), 0, 0, NO_CHANGES).encode();
        lock = next;
        return new SharedStore.Evaluated(result, changes);
    }

    /** Every accepted transaction has run on exactly its predecessor's state, which makes all of them serializable. */
    private SharedStore.Evaluated commit(Attempt attempt, DriverService.Commit commit, long nowMs) {
        boolean isLockedOut = !lock.holder().isEmpty() && !lock.holder().equals(commit.owner());
        if (!commit.base().equals(head) || isLockedOut || !fitsBatch(commit)) {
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
        writer.reserve().verify(attempt, commit.changes(), commit.dateMs());
        head = commit.head();
        lock = next;
        return new SharedStore.Evaluated(true, changes);
    }

    private boolean fitsBatch(DriverService.Commit commit) {
        return commit.changes().length == 0 || fitsBatch(new ChangesReader(commit.changes()).hasForeignKeys());
    }

    private boolean fitsBatch(boolean hasForeignKeys) {
        if (!writer.isReserved()) {
            return true;
        }
        return writer.reserve().canEvaluateWith(hasForeignKeys);
    }

    SharedStore.Admission admit(long session, long nowMs) {
        if (lock.isOpenToHandlers() && !fitsBatch(handlersHaveForeignKeys)) {
            return new SharedStore.Admission(1, NO_CHANGES);
        }
        WriteLock next = withoutAbsent(lock.requestedByHandler(session, nowMs), NO_SENDER, nowMs);
        byte[] changes = changeLock(next, null).changes();
        boolean mayRun = lock.isOpenToHandlers() && fitsBatch(handlersHaveForeignKeys);
        return new SharedStore.Admission(mayRun ? 0 : Math.max(1, lock.expiresMs() - nowMs), changes);
    }

    byte[] runHandler(Attempt attempt, EffectStore.Update<Connection> handler) throws Exception {
        byte[] changes = writer.reserve().evaluate(attempt, handler);
        if (changes.length > 0) {
            head = head.afterHandler();
        }
        return changes;
    }
}
