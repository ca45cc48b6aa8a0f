package dev.pando.jdbc.internal.transaction;

import static dev.pando.jdbc.internal.transaction.Caller.NEVER;

import dev.pando.jdbc.internal.store.Chain;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.Head;
import dev.pando.jdbc.internal.store.WriteLock;
import dev.pando.jdbc.internal.transaction.Caller.Stop;
import dev.pando.jdbc.internal.transaction.Commands.Sent;
import dev.pando.jdbc.internal.transaction.TrackedTransaction.Need;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A core on virtual time, with a leader that responds only when a test says so. */
final class ScriptedMember implements MemberView {
    static final String OWNER = "host:1 run";
    static final String OTHER = "host:2 run";
    static final long LEASE_MS = 5_000;

    final TransactionCore core = new TransactionCore(OWNER, nanos(LEASE_MS), this);
    final Deque<Sent> inFlight = new ArrayDeque<>();
    WriteLock lock = WriteLock.FREE;
    Head head = new Head(0, 0);
    Health health = Health.SERVING;

    /** Whether the leader responds while time passes. */
    boolean responds;

    private long nowMs = 1;
    private long dueNanos = NEVER;
    private long tags;

    static long nanos(long ms) {
        return TimeUnit.MILLISECONDS.toNanos(ms);
    }

    static Caller caller(String thread, long busyMs) {
        return new Caller(thread, thread, nanos(busyMs), NEVER, NEVER);
    }

    @Override
    public WriteLock lock() {
        return lock;
    }

    @Override
    public Object grant() {
        return List.of(lock.holder(), lock.sinceMs());
    }

    @Override
    public Head head() {
        return head;
    }

    @Override
    public Health health() {
        return health;
    }

    void run(Runnable event) {
        core.advanceClock(nanos(nowMs));
        event.run();
        TransactionCore.Ready ready = core.ready();
        inFlight.addAll(ready.commands());
        dueNanos = ready.dueNanos();
    }

    /** Lets time pass, and fires the core's timer when that is due. */
    void pass(long ms) {
        for (long left = ms; left > 0; left--) {
            nowMs++;
            if (nanos(nowMs) >= dueNanos) {
                run(() -> {});
            }
            if (responds) {
                respond();
            }
        }
    }

    TrackedTransaction begin(Caller caller) {
        return begin(new TrackedTransaction(null), caller);
    }

    TrackedTransaction begin(TrackedTransaction transaction, Caller caller) {
        run(() -> core.lock(transaction, Need.LOCK, caller));
        return transaction;
    }

    /** Returns a transaction that has the lock, and has written. */
    TrackedTransaction writer(String thread) {
        TrackedTransaction transaction = begin(caller(thread, 0));
        respond();
        transaction.note(TrackedTransaction.Access.WRITTEN);
        return transaction;
    }

    Chain chain() {
        return core.chainOn(head);
    }

    void commit(TrackedTransaction transaction) {
        tags++;
        Proposal proposal = new Proposal(chain().tip(), tags, 1, new byte[1], 0);
        run(() -> core.commit(transaction, proposal, caller((String) transaction.thread(), 0)));
    }

    void check(TrackedTransaction transaction, Stop stop) {
        run(() -> {
            long unused = core.check(transaction, stop);
        });
    }

    void otherRequests() {
        lock = lock.requestedBy(new WriteLock.Request(OTHER, LEASE_MS), nowMs);
        run(() -> {});
    }

    /** Another member takes the lock from this one, writes and releases it. */
    void otherWrites() {
        lock = WriteLock.FREE;
        head = head.next(-1);
    }

    List<Class<?>> commandsInFlight() {
        return inFlight.stream()
                .<Class<?>>map(sent -> sent.command().getClass())
                .toList();
    }

    /** Decides all commands, including those that the decisions cause. */
    void respond() {
        while (!inFlight.isEmpty()) {
            Sent sent = inFlight.remove();
            Object result = decide(sent);
            run(() -> core.responded(sent, result));
        }
    }

    private Object decide(Sent sent) {
        if (sent.command() instanceof DriverService.Lock wanted) {
            lock = lock.requestedBy(new WriteLock.Request(OWNER, wanted.leaseMs()), nowMs);
            return new DriverService.Turn(lock.holder(), lock.expiresMs() - nowMs);
        }
        if (!(sent.command() instanceof DriverService.Commit commit)) {
            lock = lock.without(OWNER, nowMs);
            return null;
        }
        if (!commit.base().equals(head) || lock.holder().equals(OTHER)) {
            return false;
        }
        head = commit.head();
        if (commit.afterwards() != DriverService.Afterwards.KEEP) {
            lock = lock.without(OWNER, nowMs);
        }
        if (commit.afterwards() != DriverService.Afterwards.RELEASE) {
            lock = lock.requestedBy(new WriteLock.Request(OWNER, commit.leaseMs()), nowMs);
        }
        return true;
    }
}
