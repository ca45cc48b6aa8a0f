package dev.pando.lab.chaos;

import dev.pando.lab.process.HostCluster;
import dev.pando.lab.process.Processes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Determines which of the requested faults a chaos run can inject, and why the others are skipped. */
final class SupportedFaults {
    private final Processes cluster;
    private final FaultEnvironment faultEnvironment;
    private final Victims victims;
    private final Random random;
    private final Duration electionTimeout;
    private final Map<FaultKind, Fault> faults = new EnumMap<>(FaultKind.class);
    private final List<String> skipped = new ArrayList<>();

    /** @param electionTimeout the members' election timeout */
    SupportedFaults(
            Set<FaultKind> wanted,
            Processes cluster,
            FaultEnvironment faultEnvironment,
            Random random,
            Duration electionTimeout) {
        this.cluster = cluster;
        this.faultEnvironment = faultEnvironment;
        this.victims = new Victims(cluster, random);
        this.random = random;
        this.electionTimeout = electionTimeout;
        EnumSet.copyOf(wanted).forEach(this::add);
    }

    Map<FaultKind, Fault> faults() {
        return new EnumMap<>(faults);
    }

    /** The skipped faults, each with its reason. */
    List<String> skipped() {
        return List.copyOf(skipped);
    }

    private void add(FaultKind kind) {
        Network network = faultEnvironment.network();
        switch (kind) {
            case KILL -> faults.put(kind, new Kill(cluster, victims, random));
            case PAUSE -> faults.put(kind, new Pause(victims));
            case RESTART -> faults.put(kind, new RollingRestart(cluster));
            case MEMBERSHIP, REPLACE ->
                faults.put(kind, new MembershipChurn(kind, cluster, faultEnvironment, victims, random));
            case INTERRUPTED_MOVE, CONTROLLER_KILL ->
                add(
                        kind,
                        cluster instanceof HostCluster hosts ? hosts : null,
                        hosts -> new InterruptedMove(kind, hosts, faultEnvironment, victims, random),
                        "requires --shards");
            case PARTITION ->
                add(
                        kind,
                        network.canCut() ? network : null,
                        through -> new Partition(through, victims, random),
                        "the relay cannot identify callers over TLS");
            case SLOW ->
                add(
                        kind,
                        network.canSlow() ? network : null,
                        through -> new SlowNetwork(through, victims, random, electionTimeout),
                        "requires tc netem");
            case FULL_DISK ->
                add(
                        kind,
                        faultEnvironment.disks(),
                        disks -> new FullDisk(disks, victims, electionTimeout.multipliedBy(10)),
                        "requires --network namespaces");
            case CLOCK_JUMP ->
                add(
                        kind,
                        faultEnvironment.clocks(),
                        clocks -> new ClockJump(clocks, victims, random),
                        "requires a C compiler (cc) and LD_PRELOAD support");
            case AUTHORITY ->
                add(
                        kind,
                        faultEnvironment.certificates(),
                        certificates -> new CaRotation(cluster, certificates),
                        "requires --tls");
        }
    }

    private <T> void add(FaultKind kind, @Nullable T needed, Function<T, Fault> fault, String otherwise) {
        if (needed == null) {
            skipped.add(kind.label() + " (" + otherwise + ")");
        } else {
            faults.put(kind, fault.apply(needed));
        }
    }
}
