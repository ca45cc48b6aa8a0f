package dev.pando.compatibility.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.Json;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Upgrades a cluster member by member under load, while a client of each build holds a lock for which a client of the
 * other build waits. Afterwards the holders must be unchanged, and each lock must pass to its waiter.
 */
public final class LockUpgradeCheck implements Check {
    private static final String WAITER = "waiter";
    private static final long POLL_MS = 50;

    /** A lock with its holder's token, and the {@code pando lock} processes that hold it and wait for it. */
    private record Contest(String lock, long token, Child holder, Child waiter) {}

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        LoadedCluster cluster = LoadedCluster.start(sandbox, release, new MapWorkload("--locks", "locks"));
        Contest heldByRelease = startContest(sandbox, cluster, release, current);
        Contest heldByCurrent = startContest(sandbox, cluster, current, release);
        List<Contest> contests = List.of(heldByRelease, heldByCurrent);

        cluster.rollTo(current, List.of());
        List<String> problems = new ArrayList<>(cluster.stopLoadAndCompare());
        for (Contest contest : contests) {
            for (RunningMember member : cluster.members()) {
                awaitWaiter(member, contest);
            }
            contest.holder().terminate();
            long token = awaitToken(contest.waiter());
            if (token <= contest.token()) {
                problems.add(contest.lock() + " passed from token " + contest.token() + " to token " + token);
            }
        }
        return new Result(
                String.format(
                        Locale.ROOT,
                        "%d locks passed on after %d acknowledged writes",
                        contests.size(),
                        cluster.acknowledgedWrites()),
                problems);
    }

    private static Contest startContest(Sandbox sandbox, LoadedCluster cluster, Build holding, Build waiting)
            throws IOException, InterruptedException {
        String lock = "held-by-" + holding.name();
        String via = cluster.members().stream().map(RunningMember::address).collect(Collectors.joining(","));
        List<String> command = List.of("lock", lock, "--via=" + via, "--timeout=1m", "--ttl=1h", "--json");
        Child holder = sandbox.pando(holding, command);
        long token = awaitToken(holder);
        Child waiter = sandbox.pando(
                waiting,
                Stream.concat(command.stream(), Stream.of("--owner=" + WAITER)).toList());
        Contest contest = new Contest(lock, token, holder, waiter);
        awaitWaiter(cluster.members().get(0), contest);
        return contest;
    }

    /**
     * Waits until the member lists the lock's waiter. A waiter loses its place when its member closes, and takes it
     * again. The holder must never change.
     */
    private static void awaitWaiter(RunningMember member, Contest contest) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + Child.TIMEOUT.toNanos();
        while (true) {
            JsonNode lock = member.http().getJson("/locks/" + contest.lock());
            boolean hasHolderChanged = lock.requiredAt("/holder/token").asLong() != contest.token();
            boolean hasTimedOut = System.nanoTime() - deadlineNanos > 0;
            if (hasHolderChanged || hasTimedOut) {
                throw new IOException(member.process()
                        .describe("should show token " + contest.token() + " and a waiter, but shows " + lock));
            }
            if (lock.required("waiters").path(0).asText().equals(WAITER)) {
                return;
            }
            Thread.sleep(POLL_MS);
        }
    }

    /** Waits until the process holds its lock. */
    private static long awaitToken(Child process) throws IOException, InterruptedException {
        return Json.parse(process.line()).required("token").asLong();
    }
}
