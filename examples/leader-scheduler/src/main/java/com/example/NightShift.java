package com.example;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.recipes.Candidacy;
import dev.pando.recipes.ElectionListener;
import dev.pando.recipes.LeaderElection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Runs a periodic job on one process of many. If that process fails, another takes over within seconds. The job
 * receives a fencing token that increases with each new leader. If two processes must never act at the same time, make
 * the resource that they act on reject older tokens.
 */
public final class NightShift implements AutoCloseable {
    private static final Duration LEASE = Duration.ofSeconds(3);

    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
    private final Candidacy candidacy;

    /**
     * Joins the election and schedules the job.
     *
     * @param member a member that was started with {@link #options}
     */
    public NightShift(Member member, String name, Duration every, LongConsumer job) {
        candidacy = LeaderElection.of(member, "elections")
                .run(name, member.self().address(), LEASE, new Announcements(name), clock);
        clock.scheduleAtFixedRate(() -> work(job), 0, every.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void work(LongConsumer job) {
        try {
            candidacy.token().ifPresent(job);
        } catch (RuntimeException e) {
            // An uncaught exception would cancel the schedule.
            System.err.println("The job failed and will be retried at the next interval: " + e);
        }
    }

    /** Returns member options with the election recipe registered. */
    public static RaftOptions options(Path data) {
        return LeaderElection.register(Raft.options().dataDir(data), "elections");
    }

    private record Announcements(String job) implements ElectionListener {
        @Override
        public void elected(long token) {
            System.out.println("This process now runs the " + job + " job.");
        }

        @Override
        public void deposed() {
            System.out.println("This process no longer runs the " + job + " job.");
        }
    }

    /** Resigns, so that another process takes over immediately. */
    @Override
    public void close() {
        candidacy.close();
        clock.shutdown();
    }

    /** Arguments: {@code LISTEN [OTHER]}. */
    public static void main(String[] args) {
        RaftOptions options = options(Path.of("data", args[0].replace(":", "")));
        Member member = args.length == 1 ? options.start(args[0]) : options.join(args[0], List.of(args[1]));
        new NightShift(member, "sweeping", Duration.ofSeconds(1), token -> System.out.println("Sweeping."));
        member.closed().join();
    }
}
