package dev.pando.compare;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "restart",
        description = "Stops and restarts a follower, and measures the time until it has applied all entries.")
final class RestartCommand implements Callable<Integer> {
    private static final int BEFORE = 1000;

    private static final double MAX_RATE_SECONDS = 2;

    @Mixin
    private GroupOptions options = new GroupOptions();

    @Option(names = "--entries", defaultValue = "1000000", description = "Number of entries. Default: 1000000.")
    private long entries;

    @Option(names = "--in-flight", defaultValue = "1024", description = "Appends in flight. Default: 1024.")
    private int inFlight;

    @Option(names = "--while-down", description = "Appends the entries while the follower is down.")
    private boolean whileDown;

    @Option(
            names = "--load",
            description =
                    "With --while-down: appends at this share of the maximum rate before, during and after the catch-up,"
                            + " and reports the p99 of each phase. Default: no load.")
    private double share;

    @Option(names = "--seconds", defaultValue = "5", description = "Duration of the load before and after. Default: 5.")
    private double seconds;

    @Option(
            names = "--warmup",
            defaultValue = WarmUp.DEFAULT_SECONDS,
            description = "With --load. " + WarmUp.DESCRIPTION)
    private double warmUp;

    @Option(
            names = "--rounds",
            defaultValue = "1",
            description =
                    "Repetitions in one JVM, each with a new group. The first includes JIT compilation. Default: 1.")
    private int rounds;

    @Override
    public Integer call() throws Exception {
        if (share < 0 || share > 1 || (share > 0 && !whileDown)) {
            throw new IllegalArgumentException("--load must be between 0 and 1, and requires --while-down.");
        }
        for (int round = 1; round <= rounds; round++) {
            int rate = share > 0 ? (int) (share * maxRate(round == 1)) : 0;
            long due = LoadGenerator.dueIn(rate, seconds);
            if (due > entries) {
                throw new IllegalArgumentException("--entries must be " + due
                        + " or more, because the load before the restart appends that many.");
            }
            measure(round, rate);
        }
        return 0;
    }

    /** Measured in every round, because the speed of a shared host varies widely. */
    private double maxRate(boolean isCold) throws Exception {
        try (Group group = options.start()) {
            LoadGenerator load = group.load();
            if (isCold) {
                WarmUp.run(warmUp, List.of(load.unmeasured(16), load.unmeasured(256)));
            }
            return figure(load.closed(inFlight, MAX_RATE_SECONDS), "throughput");
        }
    }

    private void measure(int round, int rate) throws Exception {
        try (Group group = options.start()) {
            LoadGenerator load = group.load();
            long before = whileDown ? BEFORE : entries;
            load.append(before, inFlight);
            group.settle(before);
            int follower = group.aFollower();
            group.stop(follower);
            if (whileDown) {
                // The open loop below appends the rest.
                load.append(entries - LoadGenerator.dueIn(rate, seconds), inFlight);
            }
            ObjectNode result = options.header(whileDown ? "catchup" : "restart")
                    .put("entries", entries)
                    .put("first_round", round == 1);
            if (rate > 0) {
                result.put("load", share).put("p99_before_us", figure(load.open(rate, seconds), "p99_us"));
                catchUpUnderLoad(group, follower, load, rate, result);
                double after = figure(load.open(rate, seconds), "p99_us");
                result.put("p99_after_us", after)
                        .put("p99_times_after", Json.round(figure(result, "p99_us") / after, 2));
            } else {
                group.restart(follower, load.acked(), result);
            }
            options.emit(result);
        }
    }

    private static double figure(ObjectNode figures, String name) {
        if (figures.get("failed").asLong() > 0) {
            throw new IllegalStateException("Appends failed: " + figures);
        }
        return figures.get(name).asDouble();
    }

    private void catchUpUnderLoad(Group group, int follower, LoadGenerator load, int rate, ObjectNode result)
            throws Exception {
        long missing = load.acked();
        ExecutorService starting = Executors.newSingleThreadExecutor();
        try {
            Future<ObjectNode> started = starting.submit(() -> {
                ObjectNode figures = Json.object();
                group.restart(follower, missing, figures);
                return figures;
            });
            ObjectNode meanwhile = load.openUntil(rate, started);
            meanwhile.remove("entries"); // keeps the number of missed entries
            result.setAll(meanwhile);
            result.setAll(started.get());
            result.remove("same_as_leader"); // the leader has moved on
            group.addChecks(result);
        } finally {
            starting.shutdownNow();
        }
    }
}
