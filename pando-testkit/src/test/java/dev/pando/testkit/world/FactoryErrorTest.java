package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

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

        assertThat(machine.start(Intent.START, List.of())).isNull();
        world.time().runFor(5_000_000_000L);

        assertThat(machine.member()).isNull();
        assertThat(escaped).isEmpty();
    }
}
