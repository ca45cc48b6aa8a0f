package dev.pando.compare;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "paths",
        description = "Compares appends at the leader with appends on a follower and through a remote client. The paths"
                + " alternate in one JVM, and each ratio is taken within one round.")
final class PathsCommand implements Callable<Integer> {
    static final String LEADER = "leader";
    static final String FOLLOWER = "follower";
    static final String CLIENT = "client";

    @Mixin
    private GroupOptions options = new GroupOptions();

    @Option(names = "--in-flight", split = ",", description = "Appends in flight. Default: 16,256.")
    private List<Integer> inFlight = List.of(16, 256);

    @Option(names = "--warmup", defaultValue = WarmUp.DEFAULT_SECONDS, description = WarmUp.DESCRIPTION)
    private double warmUp;

    @Option(names = "--seconds", defaultValue = "1", description = "Duration of each measurement. Default: 1.")
    private double seconds;

    @Option(names = "--rounds", defaultValue = "5", description = "Measurements of each path. Default: 5.")
    private int rounds;

    @Override
    public Integer call() throws Exception {
        try (Group group = options.start();
                Peer.Client client = group.connectToLeader()) {
            Map<String, LoadGenerator> paths =
                    Map.of(LEADER, group.load(), FOLLOWER, group.load(group.forwarder()), CLIENT, group.load(client));
            List<String> order = new ArrayList<>(List.of(LEADER, FOLLOWER, CLIENT));
            List<WarmUp.Load> loads = new ArrayList<>();
            inFlight.forEach(each -> paths.values().forEach(load -> loads.add(load.unmeasured(each))));
            int leader = group.leader();
            WarmUp.run(warmUp, loads);
            for (int round = 0; round < rounds; round++) {
                for (int each : inFlight) {
                    Map<String, ObjectNode> results = new LinkedHashMap<>();
                    for (String path : order) {
                        ObjectNode result = options.header("path").put("path", path);
                        results.put(
                                path,
                                result.setAll(requireNonNull(paths.get(path)).closed(each, seconds)));
                    }
                    if (group.leader() != leader) {
                        throw new IllegalStateException("The leader changed, so the paths are mislabelled. Run again.");
                    }
                    emit(results, group);
                }
                Collections.rotate(order, 1);
            }
        }
        return 0;
    }

    private void emit(Map<String, ObjectNode> round, Group group) throws Exception {
        double atLeader = requireNonNull(round.get(LEADER)).path("throughput").asDouble();
        for (ObjectNode result : round.values()) {
            result.put("ratio", Json.round(result.path("throughput").asDouble() / atLeader, 3));
            group.addChecks(result);
            options.emit(result);
        }
    }
}
