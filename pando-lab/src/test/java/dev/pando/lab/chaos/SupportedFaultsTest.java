package dev.pando.lab.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.support.PandoFacade;
import dev.pando.lab.process.Cluster;
import dev.pando.lab.process.HostCluster;
import dev.pando.lab.process.ProgramCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class SupportedFaultsTest {
    private static SupportedFaults ofRelays(boolean hasTls) {
        ProxyNetwork network = new ProxyNetwork(new ProgramCommand(List.of()), new Random(1), hasTls);
        FaultEnvironment faultEnvironment = new FaultEnvironment(network, null, null, null);
        Cluster cluster = new Cluster(Path.of("none"), faultEnvironment, List.of(), PandoFacade.PANDO);
        return new SupportedFaults(
                FaultKind.applicable(false), cluster, faultEnvironment, new Random(1), Duration.ofSeconds(1));
    }

    @Test
    void unsupportedFaultsAreSkippedWithAReason() {
        SupportedFaults supported = ofRelays(false);
        assertThat(supported.faults().keySet())
                .containsExactly(
                        FaultKind.KILL,
                        FaultKind.PAUSE,
                        FaultKind.RESTART,
                        FaultKind.MEMBERSHIP,
                        FaultKind.REPLACE,
                        FaultKind.PARTITION,
                        FaultKind.SLOW);
        assertThat(supported.skipped())
                .containsExactly(
                        "full-disk (requires --network namespaces)",
                        "clock-jump (requires a C compiler (cc) and LD_PRELOAD support)",
                        "authority (requires --tls)");
    }

    @Test
    void hostsHaveTheirOwnFaultsThatMoveReplicas() {
        FaultEnvironment relays = new FaultEnvironment(
                new ProxyNetwork(new ProgramCommand(List.of()), new Random(1), false), null, null, null);
        HostCluster hosts = new HostCluster(Path.of("none"), relays, List.of(), PandoFacade.PANDO, null, 4);

        assertThat(new SupportedFaults(FaultKind.applicable(true), hosts, relays, new Random(1), Duration.ofSeconds(1))
                        .faults()
                        .values())
                .map(fault -> fault.getClass().getSimpleName())
                .containsExactly(
                        "Kill",
                        "Pause",
                        "RollingRestart",
                        "MembershipChurn",
                        "MembershipChurn",
                        "Partition",
                        "SlowNetwork",
                        "InterruptedMove",
                        "InterruptedMove");
    }

    @Test
    void relaysSkipPartitionsWithTls() {
        assertThat(ofRelays(true).skipped()).contains("partition (the relay cannot identify callers over TLS)");
    }
}
