package dev.pando.lab.chaos;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.RaftOptions;
import dev.pando.recipes.ReplicatedMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Workload in which clients read, put and compare-and-set a few keys of a {@link ReplicatedMap}. */
final class MapWorkload implements Workload.WithReplica {
    private static final String MAP = "chaos";

    /** Member options. The low threshold causes frequent compaction and snapshot transfers. */
    static final List<String> MEMBER_ARGUMENTS = List.of("--map", MAP, "--compact-after", "256KiB");

    private final ChaosRun.Settings settings;
    private final Calls calls;
    private final List<String> keys;
    private final AtomicLong lastValue = new AtomicLong();
    private final List<String> failedReads = new ArrayList<>();

    MapWorkload(ChaosRun.Settings settings, Calls calls) {
        this.settings = settings;
        this.calls = calls;
        this.keys = IntStream.range(0, settings.keys()).mapToObj(MapClient::key).toList();
    }

    @Override
    public String label() {
        return "use " + settings.keys() + " keys of a map";
    }

    @Override
    public RaftOptions register(RaftOptions options) {
        return ReplicatedMap.register(options, MAP);
    }

    @Override
    public Runnable client(Member replica) {
        return steps(clientOf(0, ReplicatedMap.of(replica, MAP)));
    }

    @Override
    public Runnable client(int number, PandoClient connection) {
        return steps(clientOf(number, ReplicatedMap.of(connection, MAP)));
    }

    private Runnable steps(MapClient client) {
        return () -> client.step(keys);
    }

    private MapClient clientOf(int number, ReplicatedMap map) {
        return new MapClient(
                number, key -> map, settings.reads(), new Random(settings.seed() * 31 + number), calls, lastValue);
    }

    @Override
    public void readThrough(String member, int number, PandoClient connection) {
        failedReads.addAll(clientOf(number, ReplicatedMap.of(connection, MAP)).readAll(keys, member));
    }

    @Override
    public List<String> violations() {
        List<String> violations = new ArrayList<>(failedReads);
        violations.addAll(MapChecker.of(calls.ended(MapCall.class)).violations());
        return violations;
    }
}
