package dev.pando.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Entry;
import dev.pando.Member;
import dev.pando.examples.TicketDesk.Ticket;
import dev.pando.testkit.ProgramUnderTest;
import dev.pando.testkit.Simulation;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.SimulationResult;
import dev.pando.testkit.trace.Trace;
import dev.pando.testsupport.Sweep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shows how to test an application in the simulator, which finds a bug that a healthy cluster never triggers. */
@Tag("extended")
final class SimulatedTicketDeskTest {
    private static final SimulationOptions OPTIONS =
            SimulationOptions.DEFAULT.members(3, 3).faultTime(Duration.ofSeconds(10));

    /** Runs a desk on every host, and appends random visitor names. */
    private static class Desks implements ProgramUnderTest<TicketDesk> {
        @Override
        public TicketDesk start(Member member, Executor executor) {
            return new TicketDesk(member, executor);
        }

        @Override
        public byte[] payload(RandomGenerator random) {
            return ("visitor " + random.nextInt(1000)).getBytes(UTF_8);
        }

        @Override
        public void check(List<Entry> log, List<TicketDesk> desks) {
            List<Ticket> expected = new ArrayList<>();
            for (Entry entry : log) {
                if (entry.kind() == Entry.Kind.DATA) {
                    expected.add(new Ticket(expected.size() + 1L, new String(entry.payload(), UTF_8)));
                }
            }
            desks.forEach(desk -> assertThat(desk.tickets()).isEqualTo(expected));
        }
    }

    /**
     * Has a deliberate bug: it derives the ticket number from the entry's index. A new log starts with a configuration,
     * a no-op and a session entry, so this works until there is a second leader or session.
     */
    private static final class IndexBasedDesk extends TicketDesk {
        IndexBasedDesk(Member member, Executor executor) {
            super(member, executor);
        }

        @Override
        protected long numberFor(Entry entry) {
            return entry.index() - 3;
        }
    }

    @Test
    void allDesksIssueTheSameTicketsUnderFaults() {
        for (long seed : Sweep.seeds(10, 1)) {
            SimulationResult result = Simulation.run(OPTIONS, seed, Trace.NONE, new Desks());
            assertThat(result.violation()).as("seed %s", seed).isNull();
            assertThat(result.operations()).as("seed %s", seed).isGreaterThan(50);
        }
    }

    @Test
    void simulationFindsTheBugInTheIndexBasedDesk() {
        SimulationResult result = Simulation.run(OPTIONS, 1, Trace.NONE, new Desks() {
            @Override
            public TicketDesk start(Member member, Executor executor) {
                return new IndexBasedDesk(member, executor);
            }
        });
        assertThat(Objects.requireNonNull(result.violation()).what()).isEqualTo("Program");
        assertThat(result.violation().detail()).contains("Ticket[number=");
    }
}
