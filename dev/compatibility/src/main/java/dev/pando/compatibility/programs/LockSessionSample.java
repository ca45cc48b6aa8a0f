package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.recipes.LockStatus;
import dev.pando.recipes.ReplicatedLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that stored locks remember the client session of each holder and waiter, which the reader cannot query.
 *
 * <p>In each round, a new client holds a lock of its own and waits for a shared one, both through its session. A
 * session that lets a lease expire loses its places in all queues. The reader therefore lets one holder's lease after
 * another expire. Each time, exactly that client must disappear from the shared lock's waiters.
 */
final class LockSessionSample implements RecipeSample {
    private static final long SHORTEST_LEASE_MS = 1;

    private static final String NAME = "session-locks";
    private static final String SHARED = "shared";
    private static final String OWN_PREFIX = "own-";
    private static final Duration HOUR = Duration.ofMillis(HOUR_MS);
    private static final int MAX_LOCKS = 10;

    private final List<String> owners = new ArrayList<>();
    private final List<String> holders = new ArrayList<>();

    @Override
    public RaftOptions register(RaftOptions options) {
        return ReplicatedLock.register(options, NAME);
    }

    @Override
    public void write(Member member, int round) throws InterruptedException {
        ReplicatedLock locks = ReplicatedLock.of(StoredData.connect(member), NAME); // open until the kill
        if (round == 0) {
            locks.tryLock(SHARED, "blocker", HOUR_MS);
        }
        String owner = "client-" + round;
        String own = OWN_PREFIX + round;
        long token = locks.acquire(own, owner, HOUR, HOUR).orElseThrow().token();
        boolean isRenewed = locks.renew(own, token, HOUR_MS); // the first lease is short
        if (!isRenewed) {
            throw new IllegalStateException("The lock " + own + " expired before its first renewal.");
        }
        holders.add(holderLine(own, owner, token));

        var unused = locks.acquireAsync(SHARED, owner, HOUR, HOUR);
        owners.add(owner);
        StoredData.await(owner + " to wait", () -> waiters(locks).equals(owners));
    }

    @Override
    public List<String> acknowledged() {
        List<String> lines = new ArrayList<>(List.of(waitersLine(owners)));
        for (int i = 0; i < holders.size(); i++) {
            lines.add(holders.get(i));
            lines.add(waitersLine(owners.subList(i + 1, owners.size())));
        }
        return lines;
    }

    @Override
    public List<String> read(Member member) throws InterruptedException {
        ReplicatedLock locks = ReplicatedLock.of(member, NAME);
        List<String> lines = new ArrayList<>(List.of(waitersLine(waiters(locks))));
        for (LockStatus own : locks.list(OWN_PREFIX, null, MAX_LOCKS)) {
            lines.add(holderLine(own.name(), own.holder().owner(), own.holder().token()));
            locks.renew(own.name(), own.holder().token(), SHORTEST_LEASE_MS);
            StoredData.await(
                    own.name() + " to expire", () -> locks.holder(own.name()).isEmpty());
            lines.add(waitersLine(waiters(locks)));
        }
        return lines;
    }

    private static List<String> waiters(ReplicatedLock locks) {
        return locks.list(SHARED, null, 1).get(0).waiters();
    }

    private static String holderLine(String name, String owner, long token) {
        return name + ": owner " + owner + ", token " + token;
    }

    private static String waitersLine(List<String> waiters) {
        return "waiting for " + SHARED + ": " + waiters;
    }
}
