package dev.pando.compare;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "run", description = "Measures throughput, latency and disk use in one JVM.")
final class RunCommand implements Callable<Integer> {
    /** Per-batch code is compiled only after thousands of batches, and small batches get there sooner. */
    private static final int WARM_UP_IN_FLIGHT = 16;

    private static final int DISK_IN_FLIGHT = 256;

    @Mixin
    private GroupOptions options = new GroupOptions();

    @Option(names = "--in-flight", split = ",", description = "Closed loops with this many appends in flight.")
    private List<Integer> inFlight = List.of();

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

    @Option(names = "--rounds", defaultValue = "1", description = "Measurements of each loop. Default: 1.")
    private int rounds;

    @Override
    public Integer call() throws Exception {
        if (inFlight.isEmpty() && diskPayloads.isEmpty()) {
            throw new IllegalArgumentException("Nothing to measure. Pass --in-flight or --disk.");
        }
        if (!inFlight.isEmpty()) {
            measureLoops();
        }
        for (int payload : diskPayloads) {
            measureDisk(options.withPayload(payload));
        }
        return 0;
    }

    private void measureLoops() throws Exception {
        try (Group group = options.start()) {
            LoadGenerator load = group.load();
            double warmUpSeconds = warmUp(load);
            for (int round = 0; round < rounds; round++) {
                for (int each : inFlight) {
                    ObjectNode result = options.header("run").put("warmup_s", warmUpSeconds);
                    result.setAll(load.closed(each, seconds));
                    emit(result, group);
                }
            }
        }
    }

    private double warmUp(LoadGenerator load) throws InterruptedException {
        List<WarmUp.Load> loads = new ArrayList<>();
        loads.add(load.unmeasured(WARM_UP_IN_FLIGHT));
        inFlight.forEach(each -> loads.add(load.unmeasured(each)));
        return WarmUp.run(warmUp, loads);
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
