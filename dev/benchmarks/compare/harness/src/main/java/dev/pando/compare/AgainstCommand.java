package dev.pando.compare;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "against",
        description =
                "Compares Pando with one of its releases and with bare replication. They alternate in one JVM, and"
                        + " each ratio is the median of those within a round.")
final class AgainstCommand implements Callable<Integer> {
    private static final String RATE = "throughput";
    private static final String CPU = "cpu_us_per_entry";
    private static final String ALLOCATION = "alloc_bytes_per_entry";
    private static final int DECIMALS = 2;

    /** Bare replication takes as long as both builds together, so only some rounds measure it. */
    private static final int ROUNDS_PER_LIMIT = 5;

    @Mixin
    private GroupOptions options = new GroupOptions();

    @Parameters(paramLabel = "JARS", description = "The directory with the release's jars.")
    private Path jars = Path.of("");

    @Option(names = "--in-flight", split = ",", description = "Appends in flight. Default: 1,16,256,4096.")
    private List<Integer> inFlight = List.of(1, 16, 256, 4096);

    @Option(names = "--warmup", defaultValue = "120", description = WarmUp.DESCRIPTION)
    private double warmUp;

    @Option(names = "--seconds", defaultValue = "5", description = "Duration of each measurement. Default: 5.")
    private double seconds;

    @Option(names = "--rounds", defaultValue = "9", description = "Measurements of each build. Default: 9.")
    private int rounds;

    /** @param limit the rate of bare replication, if this round measured it */
    private record Round(ObjectNode current, ObjectNode release, OptionalDouble limit) {
        double ratio(String figure) {
            return current.path(figure).asDouble() / release.path(figure).asDouble();
        }

        double shareOfLimit(ObjectNode build) {
            return build.path(RATE).asDouble() / limit.orElseThrow();
        }
    }

    @Override
    public Integer call() throws Exception {
        try (Group current = options.start();
                Group release = options.startRelease(
                        new ReleaseLoader(jars, options.create().getClass()));
                Machine machine = new Machine(Scratch.create().dir(), seconds)) {
            List<WarmUp.Load> loads = new ArrayList<>();
            for (int each : inFlight) {
                loads.add(current.load().unmeasured(each));
                loads.add(release.load().unmeasured(each));
                limit(machine, each);
            }
            double warmUpSeconds = WarmUp.run(warmUp, loads);
            for (int each : inFlight) {
                List<Round> measured = new ArrayList<>();
                for (int round = 0; round < rounds; round++) {
                    measured.add(measureRound(round, current, release, machine, each));
                }
                options.emit(summary(measured).put("inflight", each).put("warmup_s", warmUpSeconds));
            }
        }
        return 0;
    }

    /** The builds take turns to go first. */
    private Round measureRound(int round, Group current, Group release, Machine machine, int appends) throws Exception {
        ObjectNode ofCurrent;
        ObjectNode ofRelease;
        if (round % 2 == 0) {
            ofCurrent = measure(current, appends);
            ofRelease = measure(release, appends);
        } else {
            ofRelease = measure(release, appends);
            ofCurrent = measure(current, appends);
        }
        if (round % ROUNDS_PER_LIMIT != 0) {
            return new Round(ofCurrent, ofRelease, OptionalDouble.empty());
        }
        double limit = limit(machine, appends);
        return new Round(ofCurrent, ofRelease, OptionalDouble.of(limit));
    }

    /** Measures bare replication, and returns its entries per second. */
    private double limit(Machine machine, int appends) throws Exception {
        ObjectNode figures = machine.limit(Setting.of(appends, options.payload()));
        return figures.path(RATE).asDouble();
    }

    private ObjectNode measure(Group group, int appends) throws InterruptedException {
        ObjectNode figures = group.load().closed(appends, seconds);
        group.addChecks(figures);
        if (figures.path("failed").asLong() > 0 || !figures.path("consistent").asBoolean()) {
            throw new IllegalStateException("Appends failed, or the members disagree: " + figures);
        }
        return figures;
    }

    private ObjectNode summary(List<Round> measured) throws ReflectiveOperationException {
        ObjectNode result = options.header("against");
        for (String figure : List.of(RATE, CPU, ALLOCATION)) {
            result.put(
                    figure, median(measured, round -> round.current.path(figure).asDouble()));
            result.put(figure + "_to_release", median(measured, round -> round.ratio(figure)));
        }
        List<Round> withLimit =
                measured.stream().filter(round -> round.limit.isPresent()).toList();
        result.put("to_limit", median(withLimit, round -> round.shareOfLimit(round.current)));
        result.put("release_to_limit", median(withLimit, round -> round.shareOfLimit(round.release)));
        ArrayNode toRelease = result.putArray("rounds_to_release");
        measured.forEach(round -> toRelease.add(Json.round(round.ratio(RATE), DECIMALS)));
        ArrayNode toLimit = result.putArray("rounds_to_limit");
        withLimit.forEach(round -> toLimit.add(Json.round(round.shareOfLimit(round.current), DECIMALS)));
        return result;
    }

    private static double median(List<Round> measured, ToDoubleFunction<Round> figure) {
        double[] sorted = measured.stream().mapToDouble(figure).sorted().toArray();
        return Json.round(sorted[sorted.length / 2], DECIMALS);
    }
}
