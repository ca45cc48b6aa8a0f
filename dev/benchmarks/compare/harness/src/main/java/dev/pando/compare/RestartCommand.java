package dev.pando.compare;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "restart",
        description = "Stops and restarts a follower, and measures the time until it has applied all entries.")
final class RestartCommand implements Callable<Integer> {
    @Mixin
    private GroupOptions options = new GroupOptions();

    @Option(names = "--entries", defaultValue = "1000000", description = "Number of entries. Default: 1000000.")
    private long entries;

    @Option(names = "--in-flight", defaultValue = "1024", description = "Appends in flight. Default: 1024.")
    private int inFlight;

    @Override
    public Integer call() throws Exception {
        try (Group group = options.start()) {
            LoadGenerator load = group.load();
            load.append(entries, inFlight);
            group.settle(entries);
            int follower = group.aFollower();
            group.stop(follower);
            ObjectNode result = options.header("restart").put("entries", entries);
            group.restart(follower, load.acked(), result);
            options.emit(result);
        }
        return 0;
    }
}
