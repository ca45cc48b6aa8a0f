package dev.pando.host.fleet.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.MetadataModel.Outcome;
import dev.pando.testsupport.Sweep;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sends random commands to three fleets that may merge, and delays, reorders and repeats them. After each command, the
 * result and the whole state must be those of the {@link MetadataModel}. The fleets stay below protocol level 4;
 * {@link LedgerInvariantsTest} covers the rest.
 */
@Tag("extended")
final class MetadataModelTest {
    private static final int SEEDS = 210;
    private static final int STEPS = 400;

    /** The types of the commands that have changed a state, apart from its counters. */
    private final Set<Class<?>> effectiveTypes = new HashSet<>();

    private record Context(long index, long timeMs, RandomGenerator random) implements CommandContext {}

    @Test
    void reorderedRepeatedAndLateCommandsHaveTheEffectsOfTheModel() throws IOException {
        for (int seed : Sweep.seeds(SEEDS)) {
            run(seed);
        }

        assertThat(effectiveTypes)
                .containsExactlyInAnyOrderElementsOf(recordsOf(Command.class)
                        .filter(type -> !Command.OfLedger.class.isAssignableFrom(type))
                        .toList());
    }

    private void run(int seed) throws IOException {
        RandomGenerator random = new SplittableRandom(seed);
        RandomCommands commands = new RandomCommands(random);
        List<CheckedFleet> fleets = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            CheckedFleet fleet = new CheckedFleet("seed " + seed + ", fleet " + number);
            fleet.send(commands.init(number));
            fleets.add(fleet);
        }
        for (int step = 0; step < STEPS; step++) {
            CheckedFleet fleet = fleets.get(random.nextInt(fleets.size()));
            List<Metadata> others = fleets.stream()
                    .filter(other -> other != fleet)
                    .map(CheckedFleet::state)
                    .toList();
            Command command = commands.next(fleet.state(), others);
            switch (random.nextInt(10)) {
                case 0 -> fleet.restartFromSnapshot();
                case 1, 2 -> fleet.delay(command);
                case 3, 4, 5 -> fleet.applyAnEarlierCommand(random);
                default -> fleet.send(command);
            }
        }
    }

    private static Stream<Class<?>> recordsOf(Class<?> type) {
        return type.isRecord()
                ? Stream.of(type)
                : Stream.of(type.getPermittedSubclasses()).flatMap(MetadataModelTest::recordsOf);
    }

    /** A state machine and its model, which receive the same commands. */
    private final class CheckedFleet {
        private static final Codec<Command> CODEC = MetadataMachine.TYPE.commands();

        private final String name;
        private final MetadataModel model = new MetadataModel();

        /** The commands that were sent, whether they have arrived or not. Each can arrive at any later time. */
        private final List<Command> sent = new ArrayList<>();

        private MetadataMachine machine = new MetadataMachine(() -> {});
        private long index;

        CheckedFleet(String name) {
            this.name = name;
        }

        Metadata state() {
            return machine.read("");
        }

        void send(Command command) {
            sent.add(command);
            apply(command);
        }

        void delay(Command command) {
            sent.add(command);
        }

        /** Prefers recent commands, which are the most likely to have an effect still. */
        void applyAnEarlierCommand(RandomGenerator random) {
            if (!sent.isEmpty()) {
                int maxAge = random.nextBoolean() ? sent.size() : Math.min(sent.size(), 4);
                int age = random.nextInt(maxAge);
                apply(sent.get(sent.size() - 1 - age));
            }
        }

        void restartFromSnapshot() throws IOException {
            Metadata before = state();
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            machine.snapshot(snapshot);
            machine = new MetadataMachine(() -> {});
            machine.restore(new ByteArrayInputStream(snapshot.toByteArray()));

            assertThat(state()).as("%s, restored at index %d", name, index).isEqualTo(before);
        }

        void apply(Command command) {
            Metadata before = state();
            index++;
            Metadata unchanged = model.state(index, before.removals());
            Outcome expected = model.apply(command);

            Command decoded = CODEC.decode(CODEC.encode(command));
            MetadataMachine.Result result = machine.apply(new Context(index, 0, null), decoded);

            Metadata after = state();
            Step actualStep = new Step(
                    new Outcome(result.wasFound(), result.exception()),
                    after,
                    List.copyOf(after.operations().keySet()));
            Step expectedStep = new Step(expected, model.state(index, after.removals()), model.tokensInOrder());
            assertThat(actualStep)
                    .as(() -> name + ": " + command + " on " + before)
                    .isEqualTo(expectedStep);

            // Hosts look for replicas to delete only when this counter has changed.
            boolean hasRemoved = !clustersOf(after).containsAll(clustersOf(before));
            assertThat(after.removals())
                    .as(() -> name + ": removals after " + command + " on " + before)
                    .isGreaterThanOrEqualTo(before.removals() + (hasRemoved ? 1 : 0));

            if (!model.state(index, before.removals()).equals(unchanged)) {
                effectiveTypes.add(command.getClass());
            }
        }
    }

    /** What a command has resulted in. The operations' order is listed, because equal maps may differ in it. */
    private record Step(Outcome outcome, Metadata state, List<Long> tokensInOrder) {}

    private static Set<ClusterId> clustersOf(Metadata state) {
        Set<ClusterId> clusters = new HashSet<>(state.bindings().keySet());
        state.allGroups().forEach(group -> clusters.add(group.cluster()));
        return clusters;
    }
}
