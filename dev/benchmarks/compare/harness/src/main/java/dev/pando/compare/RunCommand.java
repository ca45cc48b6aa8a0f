package dev.pando.compare;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "run",
        description = "Measures throughput, latency and disk use in one JVM. Each combination of payload size and group"
                + " size gets a new group.")
final class RunCommand implements Callable<Integer> {
    /** A new group or a fixed rate triggers some recompilation, so it gets a short warm-up of its own. */
    private static final double REPEATED_WARM_UP_SECONDS = 5;

    /** Per-batch code is compiled only after thousands of batches, and small batches get there sooner. */
    private static final int WARM_UP_IN_FLIGHT = 16;

    private static final int DISK_IN_FLIGHT = 256;

    @Mixin
    private GroupOptions options = new GroupOptions();

    @Option(
            names = "--in-flight",
            split = ",",
            paramLabel = "N[xBYTES][@MEMBERS]",
            description = "Closed loops with N appends in flight. BYTES and MEMBERS override --payload and --members.")
    private List<String> inFlight = List.of();

    @Option(names = "--rate", split = ",", description = "Open loops with this many appends per second.")
    private List<Integer> rates = List.of();

    @Option(
            names = "--disk",
            split = ",",
            paramLabel = "BYTES",
            description = "Payload sizes for which to measure disk use, in a new group with 256 in flight.")
    private List<Integer> diskPayloads = List.of();

    @Option(names = "--warmup", defaultValue = WarmUp.DEFAULT_SECONDS, description = WarmUp.DESCRIPTION)
    private double warmUp;

    @Option(names = "--seconds", defaultValue = "10", description = "Duration of each measurement. Default: 10.")
    private double seconds;

    @Option(
            names = "--log-entries",
            split = ",",
            description = "Fills the log to each of these lengths, and repeats the loops there.")
    private List<Long> lengths = List.of(0L);

    @Option(
            names = "--fill-rate",
            defaultValue = "100000",
            description = "Appends per second while filling; the disk must sustain it. Default: 100000.")
    private int fillRate;

    private boolean isWarm;

    private record Shape(int payload, int members) {}

    @Override
    public Integer call() throws Exception {
        if (inFlight.isEmpty() && rates.isEmpty() && diskPayloads.isEmpty()) {
            throw new IllegalArgumentException("Nothing to measure. Pass --in-flight, --rate or --disk.");
        }
        Shape main = new Shape(options.payload(), options.members());
        Map<Shape, List<Integer>> loops = new LinkedHashMap<>();
        if (!rates.isEmpty()) {
            loops.put(main, new ArrayList<>());
        }
        for (String text : inFlight) {
            Setting setting = Setting.parse(text, main.payload(), main.members());
            loops.computeIfAbsent(new Shape(setting.payload(), setting.members()), shape -> new ArrayList<>())
                    .add(setting.inFlight());
        }
        for (Map.Entry<Shape, List<Integer>> each : loops.entrySet()) {
            Shape shape = each.getKey();
            measureLoops(
                    options.with(shape.payload(), shape.members()),
                    each.getValue(),
                    shape.equals(main) ? rates : List.of());
        }
        for (int payload : diskPayloads) {
            measureDisk(options.with(payload, main.members()));
        }
        return 0;
    }

    private void measureLoops(GroupOptions shaped, List<Integer> closed, List<Integer> open) throws Exception {
        try (Group group = shaped.start()) {
            LoadGenerator load = group.load();
            group.restartRoundTrip(); // fails before the warm-up if the adapter cannot add the delay
            double warmUpSeconds = warmUp(load, closed);
            for (long length : lengths) {
                if (load.acked() < length) {
                    load.open(fillRate, (double) (length - load.acked()) / fillRate);
                }
                for (int each : closed) {
                    group.restartRoundTrip();
                    ObjectNode result = shaped.header("run").put("warmup_s", warmUpSeconds);
                    emit(result.setAll(load.closed(each, seconds)), group);
                }
                for (int each : open) {
                    load.open(each, Math.min(warmUp, REPEATED_WARM_UP_SECONDS));
                    emit(shaped.header("open").setAll(load.open(each, seconds)), group);
                }
            }
        }
    }

    private double warmUp(LoadGenerator load, List<Integer> closed) throws InterruptedException {
        List<WarmUp.Load> loads = new ArrayList<>();
        if (!isWarm || closed.isEmpty()) {
            loads.add(load.unmeasured(WARM_UP_IN_FLIGHT));
        }
        closed.forEach(each -> loads.add(load.unmeasured(each)));
        double maxSeconds = isWarm ? Math.min(warmUp, REPEATED_WARM_UP_SECONDS) : warmUp;
        isWarm = true;
        return WarmUp.run(maxSeconds, loads);
    }

    /** Uses a new group, so that the figure covers batched appends only. */
    private void measureDisk(GroupOptions shaped) throws Exception {
        try (Group group = shaped.start()) {
            long before = group.usedDiskBytes();
            LoadGenerator load = group.load();
            load.unmeasured(DISK_IN_FLIGHT).run(seconds);
            group.settle(load.acked());
            double perPayloadByte = (group.usedDiskBytes() - before) / ((double) load.acked() * shaped.payload());
            emit(
                    shaped.header("disk")
                            .put("inflight", DISK_IN_FLIGHT)
                            .put("disk_bytes_per_payload_byte", Json.round(perPayloadByte, 3)),
                    group);
        }
    }

    private void emit(ObjectNode result, Group group) throws Exception {
        group.addChecks(result);
        options.emit(result);
    }
}
