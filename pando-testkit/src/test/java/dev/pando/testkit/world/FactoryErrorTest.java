package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A state machine's factory may throw an {@link Error}, for example if a library is missing. The member must then stop,
 * and the error must not escape from a task of its event loops.
 */
final class FactoryErrorTest {
    @Test
    void errorFromAFactoryFailsTheStartAndEscapesNoTask() {
        World world = new World(1);
        List<Throwable> escaped = new ArrayList<>();
        SimulatedMachine machine = world.machine(new SimulatedMachine.Owner() {
            @Override
            public void broke(SimulatedMachine broken, Throwable failure) {
                escaped.add(failure);
            }
        });
        machine.tune(options -> options.machine(JournalMachine.A, () -> {
            throw new NoClassDefFoundError("a library");
        }));

        Exception immediateFailure = machine.start(Intent.START, List.of());
        assertThat(immediateFailure).isNull();
        world.time().runFor(Duration.ofSeconds(5).toNanos());

        assertThat(machine.member()).isNull();
        assertThat(escaped).isEmpty();
    }
}
