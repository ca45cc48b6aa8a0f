package dev.pando.cli.lab.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.lab.process.Cluster;
import dev.pando.cli.lab.process.ProgramCommand;
import dev.pando.cli.support.PandoFacade;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class SupportedFaultsTest {
    private static SupportedFaults ofRelays(boolean hasTls) {
        ProxyNetwork network = new ProxyNetwork(new ProgramCommand(List.of()), new Random(1), hasTls);
        FaultEnvironment surroundings = new FaultEnvironment(network, null, null, null);
        Cluster cluster = new Cluster(Path.of("none"), surroundings, List.of(), PandoFacade.PANDO);
        return new SupportedFaults(
                EnumSet.allOf(FaultKind.class), cluster, surroundings, new Random(1), Duration.ofSeconds(1));
    }

    @Test
    void whatCanNotBeDoneIsLeftOutWithItsReason() {
        SupportedFaults repertoire = ofRelays(false);
        assertThat(repertoire.faults())
                .extracting(Fault::kind)
                .containsExactly(
                        FaultKind.KILL,
                        FaultKind.PAUSE,
                        FaultKind.RESTART,
                        FaultKind.MEMBERSHIP,
                        FaultKind.REPLACE,
                        FaultKind.PARTITION,
                        FaultKind.SLOW);
        assertThat(repertoire.leftOut())
                .containsExactly(
                        "full-disk (only members in namespaces have disks of their own)",
                        "clock-jump (it takes a C compiler, cc, and programs that load its libraries)",
                        "authority (there are no certificates without --tls)");
    }

    @Test
    void aRelayCanNotPartWhoSpeaksTls() {
        assertThat(ofRelays(true).leftOut()).contains("partition (with TLS a relay does not see who calls)");
    }
}
