package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.recipes.LockHandle;
import dev.pando.recipes.LockHolder;
import dev.pando.recipes.ReplicatedLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Stores the command that renews several locks at once. Two locks are held beyond their first lease, and a rival then
 * fails to take them. If the reader ignores the renewals, the rival gets the locks.
 */
final class BatchedRenewalSample implements RecipeSample {
    private static final String NAME = "batched-locks";
    private static final List<String> LOCKS = List.of("left", "right");
    private static final Duration LEASE = Duration.ofSeconds(2);
    private static final int MAX_ATTEMPTS = 5;

    /** A cluster that has only recipes rises to this level for its first batch. */
    private static final int BATCH_LEVEL = 4;

    private final List<String> holders = new ArrayList<>();

    @Override
    public RaftOptions register(RaftOptions options) {
        return ReplicatedLock.register(options, NAME);
    }

    @Override
    public void write(Member member, int round) throws InterruptedException {
        if (round < RecipeData.LAST_ROUND) {
            return; // a snapshot would replace the commands
        }
        ReplicatedLock locks = ReplicatedLock.of(member, NAME);
        List<LockHandle> handles = List.of();
        // A stall may end the leases before their first renewal.
        for (int attempt = 0; member.committedProtocolLevel() < BATCH_LEVEL; attempt++) {
            if (attempt == MAX_ATTEMPTS) {
                throw new IllegalStateException("The locks " + LOCKS + " were never renewed in one command.");
            }
            handles.forEach(LockHandle::close);
            handles = holdBeyondFirstLease(locks);
        }
        LOCKS.forEach(lock -> locks.tryLock(lock, "rival", HOUR_MS));
        handles.forEach(LockHandle::close);
        LOCKS.forEach(lock -> locks.tryLock(lock, "heir", HOUR_MS));
        holders.addAll(read(member));
    }

    private static List<LockHandle> holdBeyondFirstLease(ReplicatedLock locks) throws InterruptedException {
        List<LockHandle> handles = new ArrayList<>();
        for (String lock : LOCKS) {
            handles.add(locks.acquire(lock, "holder", LEASE, StoredData.TIMEOUT).orElseThrow());
        }
        long laterExpiryMs = expiryMs(locks, "right").orElse(0L) + LEASE.toMillis();
        for (String lock : LOCKS) {
            StoredData.await(
                    "the renewals of " + lock, () -> expiryMs(locks, lock).orElse(Long.MAX_VALUE) > laterExpiryMs);
        }
        return handles;
    }

    private static Optional<Long> expiryMs(ReplicatedLock locks, String lock) {
        return locks.holder(lock).map(LockHolder::expiresAtMs);
    }

    @Override
    public List<String> acknowledged() {
        return holders;
    }

    @Override
    public List<String> read(Member member) {
        ReplicatedLock locks = ReplicatedLock.of(member, NAME);
        return LOCKS.stream()
                .map(lock ->
                        lock + ": " + locks.holder(lock).map(LockHolder::owner).orElse("free"))
                .toList();
    }
}
