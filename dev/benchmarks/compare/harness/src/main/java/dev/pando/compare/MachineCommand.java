package dev.pando.compare;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "machine",
        description = "Measures the host without any library: fsync, round trip, synced bandwidth, and bare replication"
                + " for each setting of the comparison.")
final class MachineCommand implements Callable<Integer> {
    @Option(names = "--seconds", defaultValue = "1", description = "Duration of each of about 20 trials. Default: 1.")
    private double seconds;

    @Option(
            names = "--in-flight",
            split = ",",
            description = "Any of 1, 16, 256 and 4096 appends in flight. Default: all.")
    private List<Integer> inFlight =
            Setting.RATES.stream().map(Setting::inFlight).toList();

    @Option(names = "--out", description = "A file to append the results to, in addition to standard output.")
    private @Nullable Path out;

    @Override
    public Integer call() throws Exception {
        try (Machine machine = new Machine(Scratch.create().dir(), seconds)) {
            machine.limit(Setting.of(16)); // warms up the JIT compiler
            for (int each : inFlight) {
                Json.emit(Json.result("limit").setAll(machine.limit(Setting.of(each))), out);
            }
            Json.emit(Json.result("machine").setAll(machine.basics()), out);
        }
        return 0;
    }
}
