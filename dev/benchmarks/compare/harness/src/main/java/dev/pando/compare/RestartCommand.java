package dev.pando.compare;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "restart",
        description =
                "Stops a follower and starts it again: how long until it has applied all entries, which it has on disk, or"
                        + " which were appended while it was down.")
final class RestartCommand implements Callable<Integer> {
    private static final int BEFORE = 1000;

    /** That entries are due for at a rate. */
    private static final double SECONDS = 5;

    // How the highest rate is measured: as in the comparison.
    private static final double WARM_UP_SECONDS = 16;
    private static final double HIGHEST_SECONDS = 2;

    @Mixin
    private GroupOptions options = new GroupOptions();

    @Option(names = "--entries", defaultValue = "1000000", description = "How many there are. Default: 1000000.")
    private long entries;

    @Option(names = "--in-flight", defaultValue = "1024", description = "While they are appended. Default: 1024.")
    private int inFlight;

    @Option(names = "--while-down", description = "They are appended while it is down.")
    private boolean whileDown;

    @Option(
            names = "--load",
            description =
                    "With --while-down: this share of the highest rate, as another group has borne it right before, is due"
                            + " for 5 s before it starts, while it catches up, and for 5 s afterwards: p99_before_us, p99_us and"
                            + " p99_after_us. Default: none.")
    private double share;

    @Option(
            names = "--rounds",
            defaultValue = "1",
            description = "So often, in one JVM, each time with a new group: in the first round the JIT compiler is"
                    + " measured too. Default: 1.")
    private int rounds;

    @Override
    public Integer call() throws Exception {
        if (share < 0 || share > 1 || (share > 0 && !whileDown)) {
            throw new IllegalArgumentException("--load is a share from 0 to 1, and goes with --while-down");
        }
        for (int round = 1; round <= rounds; round++) {
            int rate = share > 0 ? (int) (share * highestRate(round == 1)) : 0;
            long due = LoadGenerator.dueIn(rate, SECONDS);
            if (due > entries) {
                throw new IllegalArgumentException(
                        "--entries must be " + due + " or more: so many are due before it starts");
            }
            Scratch scratch = Scratch.create();
            measure(scratch, round, rate);
            scratch.delete();
        }
        return 0;
    }

    /** In each round anew: a machine that is shared bears twice as much in one hour as in another. */
    private double highestRate(boolean isCold) throws Exception {
        Scratch scratch = Scratch.create();
        try (Group group = options.start(scratch)) {
            LoadGenerator load = group.load();
            if (isCold) {
                load.warmUp(WARM_UP_SECONDS);
            }
            return figure(load.closed(inFlight, HIGHEST_SECONDS), "throughput");
        } finally {
            scratch.delete();
        }
    }

    private void measure(Scratch scratch, int round, int rate) throws Exception {
        try (Group group = options.start(scratch)) {
            LoadGenerator load = group.load();
            long before = whileDown ? BEFORE : entries;
            load.append(before, inFlight);
            group.settle(before);
            int follower = group.aFollower();
            group.stop(follower);
            if (whileDown) {
                load.append(
                        entries - LoadGenerator.dueIn(rate, SECONDS), inFlight); // the last of them come at the rate
            }
            ObjectNode result = options.header(whileDown ? "catchup" : "restart")
                    .put("entries", entries)
                    .put("first_round", round == 1);
            if (rate > 0) {
                result.put("load", share).put("p99_before_us", figure(load.open(rate, SECONDS), "p99_us"));
                catchUpUnderLoad(group, follower, load, rate, result);
                double after = figure(load.open(rate, SECONDS), "p99_us");
                result.put("p99_after_us", after)
                        .put("p99_times_after", Json.round(figure(result, "p99_us") / after, 2));
            } else {
                group.startAgain(follower, load.acked(), result);
            }
            options.emit(result);
        }
    }

    private static double figure(ObjectNode figures, String name) {
        if (figures.get("failed").asLong() > 0) {
            throw new IllegalStateException("appends have failed: " + figures);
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
                group.startAgain(follower, missing, figures);
                return figures;
            });
            ObjectNode meanwhile = load.openUntil(rate, started);
            meanwhile.remove("entries"); // here those that were missing
            result.setAll(meanwhile);
            result.setAll(started.get());
            result.remove("same_as_leader"); // which had gone on
            group.afterwards(load.acked(), result);
        } finally {
            starting.shutdownNow();
        }
    }
}
