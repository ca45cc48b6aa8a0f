package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.QuotaExceededException;
import dev.pando.RaftOptions;
import dev.pando.Usage;
import dev.pando.recipes.LockAttempt;
import dev.pando.recipes.Quota;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ReplicatedQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntConsumer;

/**
 * A map, a queue and a lock table with quotas. Each round ends by finding the largest write that each admits, so the
 * log also has rejected commands, which a replay must reject again.
 */
final class QuotaSample implements RecipeSample {
    private static final String MAP = "limited-map";
    private static final String QUEUE = "limited-queue";
    private static final String LOCKS = "limited-locks";
    private static final String PROBE = "probe";
    private static final int QUOTA_BYTES = 3_000;
    private static final int DEFAULT_QUOTA_BYTES = 5_000;

    private List<String> observed = List.of();

    @Override
    public RaftOptions register(RaftOptions options) {
        RaftOptions withMap = ReplicatedMap.register(options, MAP);
        RaftOptions withQueue = ReplicatedQueue.register(withMap, QUEUE);
        return ReplicatedLock.register(withQueue, LOCKS);
    }

    @Override
    public void write(Member member, int round) {
        ReplicatedMap map = ReplicatedMap.of(member, MAP);
        ReplicatedQueue queue = ReplicatedQueue.of(member, QUEUE);
        ReplicatedLock locks = ReplicatedLock.of(member, LOCKS);
        if (round == 0) { // these quotas end up in the snapshot
            map.quota().setDefaultAsync(DEFAULT_QUOTA_BYTES).join();
            map.quota().set(QUOTA_BYTES);
            locks.quota().setDefaultAsync(QUOTA_BYTES).join();
        }
        queue.quota().set(QUOTA_BYTES + round); // the last of these is only in the log

        map.put("key-" + round, new byte[100 + round]);
        queue.offer(new byte[200 + round]);
        queue.take(HOUR_MS); // so that a probe is the only item that is ready
        locks.tryLock("lock-" + round, "owner", HOUR_MS);
        observed = observe(member);
    }

    @Override
    public List<String> acknowledged() {
        List<String> lines = new ArrayList<>(observed);
        lines.add(defaultLine(DEFAULT_QUOTA_BYTES));
        return lines;
    }

    @Override
    public List<String> read(Member member) {
        List<String> lines = new ArrayList<>(observe(member));
        Usage afterReset = ReplicatedMap.of(member, MAP).quota().reset();
        lines.add(defaultLine(afterReset.quotaBytes()));
        return lines;
    }

    private static List<String> observe(Member member) {
        ReplicatedMap map = ReplicatedMap.of(member, MAP);
        ReplicatedQueue queue = ReplicatedQueue.of(member, QUEUE);
        ReplicatedLock locks = ReplicatedLock.of(member, LOCKS);
        String mapLine = measure(MAP, map.quota(), size -> probeMap(map, size));
        String queueLine = measure(QUEUE, queue.quota(), size -> probeQueue(queue, size));
        String locksLine = measure(LOCKS, locks.quota(), size -> probeLocks(locks, size));
        return List.of(mapLine, queueLine, locksLine);
    }

    private static void probeMap(ReplicatedMap map, int size) {
        map.put(PROBE, new byte[size]);
        map.remove(PROBE);
    }

    private static void probeQueue(ReplicatedQueue queue, int size) {
        queue.offer(new byte[size]);
        long token = queue.take(HOUR_MS).orElseThrow().token();
        queue.done(token);
    }

    private static void probeLocks(ReplicatedLock locks, int size) {
        String owner = "o".repeat(size);
        LockAttempt attempt = locks.tryLock(PROBE, owner, HOUR_MS);
        locks.unlock(PROBE, attempt.holder().token());
    }

    private static String measure(String name, Quota quota, IntConsumer writeAndUndo) {
        Usage usage = quota.usage();
        int largestSize = largestAdmitted(writeAndUndo);
        return String.format(
                Locale.ROOT,
                "%s: %d of %d bytes, default %b, admits a size of %d",
                name,
                usage.bytes(),
                usage.quotaBytes(),
                usage.isDefaultQuota(),
                largestSize);
    }

    /** Finds the largest write that the quota admits, by binary search. */
    private static int largestAdmitted(IntConsumer writeAndUndo) {
        int admitted = 0;
        int rejected = QUOTA_BYTES;
        while (rejected - admitted > 1) {
            int size = (admitted + rejected) / 2;
            try {
                writeAndUndo.accept(size);
                admitted = size;
            } catch (QuotaExceededException e) {
                rejected = size;
            }
        }
        return admitted;
    }

    private static String defaultLine(long quotaBytes) {
        return MAP + " after a reset: quota " + quotaBytes;
    }
}
