package dev.pando.compare;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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

    @Mixin
    private GroupOptions options = new GroupOptions();

    @Parameters(paramLabel = "JARS", description = "The directory with the release's jars.")
    private Path jars = Path.of("");

    @Option(names = "--in-flight", split = ",", description = "Appends in flight. Default: 1,16,256,4096.")
    private List<Integer> inFlight = List.of(1, 16, 256, 4096);

    @Option(names = "--warmup", defaultValue = "120", description = WarmUp.DESCRIPTION)
    private double warmUp;

    @Option(names = "--seconds", defaultValue = "0.5", description = "Duration of each measurement. Default: 0.5.")
    private double seconds;

    @Option(names = "--rounds", defaultValue = "11", description = "Measurements of each build. Default: 11.")
    private int rounds;

    private record Round(ObjectNode current, ObjectNode release, double limit) {
        double ratio(String figure) {
            return current.path(figure).asDouble() / release.path(figure).asDouble();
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
                    boolean isCurrentFirst = round % 2 == 0;
                    ObjectNode first = measure(isCurrentFirst ? current : release, each);
                    ObjectNode second = measure(isCurrentFirst ? release : current, each);
                    measured.add(new Round(
                            isCurrentFirst ? first : second, isCurrentFirst ? second : first, limit(machine, each)));
                }
                options.emit(summary(measured).put("inflight", each).put("warmup_s", warmUpSeconds));
            }
        }
        return 0;
    }

    /** Returns the most entries per second that the added round trip, or else the host, allows. */
    private double limit(Machine machine, int appends) throws Exception {
        return options.roundTripMs() > 0
                ? appends * 1e3 / options.roundTripMs()
                : machine.limit(Setting.of(appends, options.payload()))
                        .path(RATE)
                        .asDouble();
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
                            figure,
                            median(measured, round -> round.current.path(figure).asDouble()))
                    .put(figure + "_to_release", median(measured, round -> round.ratio(figure)));
        }
        return result.put(
                        "to_limit",
                        median(measured, round -> round.current.path(RATE).asDouble() / round.limit))
                .put(
                        "release_to_limit",
                        median(measured, round -> round.release.path(RATE).asDouble() / round.limit));
    }

    private static double median(List<Round> measured, ToDoubleFunction<Round> figure) {
        return Json.round(measured.stream().mapToDouble(figure).sorted().toArray()[measured.size() / 2], 2);
    }
}
