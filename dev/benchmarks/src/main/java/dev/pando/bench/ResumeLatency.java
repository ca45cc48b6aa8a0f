package dev.pando.bench;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.recipes.LockHandle;
import dev.pando.recipes.QueueItem;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedQueue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Measures how soon a blocked acquire or take resumes after the release or offer, on three durable members in one
 * process. Times are medians. The commit latency is that of a command through the same handle, in the same rounds and
 * after the same idle time.
 *
 * <p>Arguments: an empty scratch directory, and the number of rounds.
 */
public final class ResumeLatency {
    private static final Duration LONG = Duration.ofMinutes(1);

    /** Long enough for the other thread to block. */
    private static final long IDLE_MS = 15;

    private ResumeLatency() {}

    @SuppressWarnings("try") // the third member only votes
    public static void main(String[] args) throws InterruptedException, ExecutionException {
        int rounds = Integer.parseInt(args[1]);
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (Member leader = options(args[0], "1").start("127.0.0.1:0");
                Member follower = join(args[0], "2", leader);
                Member third = join(args[0], "3", leader);
                PandoClient client = PandoClient.connect(List.of(leader.self().address()))) {
            System.out.println("route     call     commit (us)  resumed, in commits: since the call began  returned");
            measure("leader", ReplicatedLock.of(leader, "l"), ReplicatedQueue.of(leader, "q"), rounds, thread);
            measure("follower", ReplicatedLock.of(follower, "l"), ReplicatedQueue.of(follower, "q"), rounds, thread);
            measure("client", ReplicatedLock.of(client, "l"), ReplicatedQueue.of(client, "q"), rounds, thread);
        } finally {
            thread.shutdown();
        }
    }

    private static RaftOptions options(String directory, String name) {
        RaftOptions options = Raft.options().dataDir(Path.of(directory, name));
        return ReplicatedQueue.register(ReplicatedLock.register(options, "l"), "q");
    }

    private static Member join(String directory, String name, Member leader) {
        return options(directory, name)
                .join("127.0.0.1:0", List.of(leader.self().address()));
    }

    private static void measure(
            String route, ReplicatedLock locks, ReplicatedQueue queue, int rounds, ExecutorService thread)
            throws InterruptedException, ExecutionException {
        Samples acquires = new Samples(thread, () -> locks.unlock("unused", 1));
        Samples takes = new Samples(thread, () -> queue.done(1));
        for (int round = 0; round < rounds; round++) {
            long token = locks.tryLock("lock", "first", LONG).holder().token();
            LockHandle handle = acquires.round(
                    () -> locks.acquire("lock", "second", LONG, LONG).orElseThrow(), () -> locks.unlock("lock", token));
            handle.close();
            QueueItem item = takes.round(() -> queue.take(LONG, LONG).orElseThrow(), () -> queue.offer(new byte[100]));
            queue.done(item.token());
        }
        acquires.print(route, "acquire");
        takes.print(route, "take");
    }

    private record Resumed<T>(T result, long atNanos) {}

    private static final class Samples {
        private final ExecutorService thread;
        private final Runnable plainCommand;
        private final List<Long> commits = new ArrayList<>();
        private final List<Long> sinceCall = new ArrayList<>();
        private final List<Long> sinceReturn = new ArrayList<>();

        Samples(ExecutorService thread, Runnable plainCommand) {
            this.thread = thread;
            this.plainCommand = plainCommand;
        }

        <T> T round(Callable<T> blocking, Runnable waking) throws InterruptedException, ExecutionException {
            Future<Resumed<T>> blocked = thread.submit(() -> new Resumed<>(blocking.call(), System.nanoTime()));
            Thread.sleep(IDLE_MS);
            long beginNanos = System.nanoTime();
            plainCommand.run();
            commits.add(System.nanoTime() - beginNanos);

            Thread.sleep(IDLE_MS);
            beginNanos = System.nanoTime();
            waking.run();
            long returnedNanos = System.nanoTime();
            Resumed<T> resumed = blocked.get();
            sinceCall.add(resumed.atNanos - beginNanos);
            sinceReturn.add(resumed.atNanos - returnedNanos);
            return resumed.result;
        }

        void print(String route, String call) {
            double commit = median(commits);
            System.out.printf(
                    "%-9s %-8s %11.0f %42.2f %9.2f%n",
                    route, call, commit / 1_000, median(sinceCall) / commit, median(sinceReturn) / commit);
        }

        /** Ignores the first fifth of the samples as warm-up. */
        private static double median(List<Long> nanos) {
            List<Long> sorted = nanos.stream().skip(nanos.size() / 5).sorted().toList();
            return sorted.get(sorted.size() / 2);
        }
    }
}
