package dev.pando.cli.lab.chaos;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.RaftOptions;
import dev.pando.recipes.ReplicatedMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/** Workload in which clients read, put and compare-and-set a few keys of a {@link ReplicatedMap}. */
final class MapWorkload implements Workload {
    private static final String MAP = "chaos";

    /** Member options. The low threshold causes frequent compaction and snapshot transfers. */
    static final List<String> MEMBER_ARGUMENTS = List.of("--map", MAP, "--compact-after", "256KiB");

    private final ChaosRun.Settings settings;
    private final Calls calls;
    private final AtomicLong lastValue = new AtomicLong();
    private final List<String> failedReads = new ArrayList<>();

    MapWorkload(ChaosRun.Settings settings, Calls calls) {
        this.settings = settings;
        this.calls = calls;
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
        return () -> client.step(settings.keys());
    }

    private MapClient clientOf(int number, ReplicatedMap map) {
        return new MapClient(
                number, map, settings.reads(), new Random(settings.seed() * 31 + number), calls, lastValue);
    }

    @Override
    public void readThrough(String member, int number, PandoClient connection) {
        MapClient client = clientOf(number, ReplicatedMap.of(connection, MAP));
        for (int key = 0; key < settings.keys(); key++) {
            if (client.read(MapClient.key(key)).outcome() != Call.Outcome.OK) {
                failedReads.add("%s failed to read key %s although all faults are healed"
                        .formatted(member, MapClient.key(key)));
            }
        }
    }

    @Override
    public List<String> violations() {
        List<String> violations = new ArrayList<>(failedReads);
        violations.addAll(MapChecker.of(calls.ended(MapCall.class)).violations());
        return violations;
    }
}
