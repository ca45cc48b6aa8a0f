package dev.pando.testkit.world;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Entry;
import dev.pando.InvalidDataException;
import dev.pando.Recovery;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.offline.LocalRecovery;
import dev.pando.storage.offline.OfflineDirectory;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Locking and recovery on a simulated disk that follows the rules of Windows. */
final class RecoveryOnWindowsTest {
    private static Recovery open(SimulatedMachine machine) {
        return LocalRecovery.open(
                machine.disk(), new SeededRandom(1), Path.of("/" + machine.host()), ProtocolLevel.HIGHEST);
    }

    @Test
    void theRecoveredDataAndItsCopySurviveAPowerFailure() throws IOException {
        SimulatedCluster cluster = SimulatedCluster.onWindows(3, 1);
        SimulatedMachine machine = cluster.leader();
        cluster.await(SimulatedCluster.append(machine, "kept"));
        assertThatThrownBy(() -> open(machine))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("in use");
        cluster.machines().forEach(SimulatedMachine::crash);

        Recovery.Recovered done;
        long lastIndex;
        try (Recovery recovery = open(machine)) {
            lastIndex = recovery.lastIndex();
            done = recovery.run();
        }
        machine.disk().crash(1);

        try (OfflineDirectory copy = OfflineDirectory.open(machine.disk(), done.aside())) {
            assertThat(copy.verify().start().lastIndex()).isEqualTo(lastIndex);
        }
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
        cluster.await(SimulatedCluster.append(machine, "afterwards"));
        assertThat(SimulatedCluster.member(machine).status().cluster()).isEqualTo(done.cluster());
        assertThat(cluster.readAll(machine))
                .filteredOn(entry -> entry.kind() == Entry.Kind.DATA)
                .extracting(entry -> new String(entry.payload(), UTF_8))
                .containsExactly("kept", "afterwards");
    }
}
