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

    @Mixin
    private GroupOptions options = new GroupOptions();

    @Option(names = "--entries", defaultValue = "1000000", description = "How many there are. Default: 1000000.")
    private long entries;

    @Option(names = "--in-flight", defaultValue = "1024", description = "While they are appended. Default: 1024.")
    private int inFlight;

    @Option(names = "--while-down", description = "They are appended while it is down.")
    private boolean whileDown;

    @Option(
            names = "--rate",
            description = "So many more are due each second while it catches up, and for 5 s afterwards:"
                    + " p99_us and p99_after_us. Default: none.")
    private int rate;

    @Option(
            names = "--rounds",
            defaultValue = "1",
            description = "So often, in one JVM, each time with a new group: in the first round the JIT compiler is"
                    + " measured too. Default: 1.")
    private int rounds;

    @Override
    public Integer call() throws Exception {
        for (int round = 1; round <= rounds; round++) {
            Scratch scratch = Scratch.create();
            measure(scratch, round);
            scratch.delete();
        }
        return 0;
    }

    private void measure(Scratch scratch, int round) throws Exception {
        try (Group group = options.start(scratch)) {
            LoadGenerator load = group.load();
            long before = whileDown ? BEFORE : entries;
            load.append(before, inFlight);
            group.settle(before);
            int follower = group.aFollower();
            group.stop(follower);
            if (whileDown) {
                load.append(entries, inFlight);
            }
            ObjectNode result =
                    options.header(whileDown ? "catchup" : "restart").put("entries", entries).put("first_round", round == 1);
            if (rate > 0) {
                catchUpUnderLoad(group, follower, load, result);
                result.set("p99_after_us", load.open(rate, SECONDS).get("p99_us"));
            } else {
                group.startAgain(follower, load.acked(), result);
            }
            options.emit(result);
        }
    }

    private void catchUpUnderLoad(Group group, int follower, LoadGenerator load, ObjectNode result) throws Exception {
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
