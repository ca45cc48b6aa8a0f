package com.example;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongConsumer;

/**
 * Runs a periodic job on one process of many. If that process fails, another takes over within seconds. The job
 * receives a fencing token that increases with each new leader. If two processes must never act at the same time, make
 * the resource that they act on reject older tokens.
 */
public final class NightShift {
    private NightShift() {}

    /** Runs the job while the member leads. If the job throws, Pando logs that and starts the loop again. */
    public static void schedule(Member member, String name, Duration every, LongConsumer job) {
        member.whileLeader(name, term -> {
            while (true) {
                job.accept(term);
                Thread.sleep(every.toMillis());
            }
        });
    }

    /** Arguments: {@code LISTEN [OTHER]}. */
    public static void main(String[] args) {
        RaftOptions options = Raft.options().dataDir(Path.of("data", args[0].replace(":", "")));
        Member member = args.length == 1 ? options.start(args[0]) : options.join(args[0], args[1]);
        schedule(member, "sweeping", Duration.ofSeconds(1), token -> System.out.println("Sweeping."));
        member.closed().join();
    }
}
