package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testkit.MachineSimulation;
import dev.pando.testkit.Simulation;
import dev.pando.testkit.SimulationOptions;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
final class SilencedLoggingTest {
    @Test
    void membersLogNothingWhileAnApplicationsStateMachineIsSimulated() throws ReflectiveOperationException {
        SimulationOptions options = SimulationOptions.DEFAULT.members(3, 3).faultTime(Duration.ofSeconds(1));
        try (MemberLogCapture lines = new MemberLogCapture()) {
            MachineSimulation.of(SumMachine.TYPE, SumMachine::new, random -> random.nextLong(1, 10))
                    .options(options)
                    .seed(1)
                    .run();
            assertThat(lines.take()).isEmpty();
            Simulation.run(options, 1);
            assertThat(lines.take()).isNotEmpty();
        }
    }
}
