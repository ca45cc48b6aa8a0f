package dev.pando.host.fleet.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.core.membership.ClusterId;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sends random commands to fleets that reach protocol level 4, are rebuilt and merge, and delays, reorders and repeats
 * them. Each step must keep the {@link LedgerInvariants}, and a replica that restarts from snapshots must not diverge.
 */
@Tag("slow")
final class LedgerInvariantsTest {
    private static final int SEEDS = 140;
    private static final int STEPS_PER_REBUILD = 150;
    private static final Codec<Command> CODEC = MetadataMachine.TYPE.commands();

    /** The types of the commands that have changed a state, apart from its counters. */
    private final Set<Class<?>> effectiveTypes = new HashSet<>();

    private record Context(long index, long timeMs, RandomGenerator random) implements CommandContext {}

    @Test
    void reorderedRepeatedAndLateCommandsKeepTheInvariants() throws IOException {
        for (int seed : Sweep.seeds(SEEDS)) {
            run(seed);
        }

        assertThat(effectiveTypes).contains(Command.OfLedger.class.getPermittedSubclasses());
    }

    private void run(int seed) throws IOException {
        RandomGenerator random = new SplittableRandom(seed);
        RandomCommands commands = new RandomCommands(random);
        List<CheckedFleet> fleets = new ArrayList<>();
        fleets.add(new CheckedFleet(seed, 1, List.of()));
        fleets.add(new CheckedFleet(seed, 2, List.of()));
        for (int step = 1; step < 3 * STEPS_PER_REBUILD; step++) {
            CheckedFleet fleet = fleets.get(random.nextInt(fleets.size()));
            if (step % STEPS_PER_REBUILD == 0) {
                CheckedFleet rebuilt = new CheckedFleet(
                        seed, fleets.size() + 1, List.of(fleet.state().lineage().id()));
                rebuilt.apply(commands.rebuild(fleet.state()));
                LedgerInvariants.checkRebuild(fleet.state(), rebuilt.state());
                fleets.add(rebuilt);
            }
            List<Metadata> others = fleets.stream()
                    .filter(other -> other != fleet)
                    .map(CheckedFleet::state)
                    .toList();
            Command command = commands.nextWithLedger(fleet.state(), others);
            fleet.sent.add(command);
            // Only the default case is sure to deliver the new command now. The others leave it in flight.
            switch (random.nextInt(10)) {
                case 0 -> fleet.restartFromSnapshot();
                case 1, 2 -> fleet.applyOneOfTheLast(4, random);
                case 3 -> fleet.applyOneOfTheLast(Integer.MAX_VALUE, random);
                default -> fleet.apply(command);
            }
        }
    }

    private static byte[] snapshotOf(MetadataMachine machine) throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        machine.snapshot(snapshot);
        return snapshot.toByteArray();
    }

    /** Two replicas of a fleet's metadata, of which one never restarts. */
    private final class CheckedFleet {
        /** The commands that were sent, whether they have arrived or not. Each can arrive at any later time. */
        final List<Command> sent = new ArrayList<>();

        private final String name;
        private final MetadataMachine steady = new MetadataMachine(() -> {});
        private MetadataMachine restarted = new MetadataMachine(() -> {});

        CheckedFleet(int seed, int number, List<ClusterId> predecessors) {
            this.name = "seed " + seed + ", fleet " + number;
            apply(new Command.Init(Lineage.of(new ClusterId(number, number), false, predecessors), List.of()));
        }

        Metadata state() {
            return steady.read("");
        }

        void applyOneOfTheLast(int count, RandomGenerator random) {
            int age = random.nextInt(Math.min(count, sent.size()));
            apply(sent.get(sent.size() - 1 - age));
        }

        /** Compares the bytes, because the order of a collection decides what is evicted from it. */
        void restartFromSnapshot() throws IOException {
            byte[] snapshot = snapshotOf(restarted);
            restarted = new MetadataMachine(() -> {});
            restarted.restore(new ByteArrayInputStream(snapshot));
            assertThat(snapshotOf(restarted)).as(name).isEqualTo(snapshotOf(steady));
        }

        void apply(Command command) {
            Metadata before = state();
            Context context = new Context(before.index() + 1, 0, null);
            byte[] entry = CODEC.encode(command);

            MetadataMachine.Result result = steady.apply(context, CODEC.decode(entry));
            MetadataMachine.Result second = restarted.apply(context, CODEC.decode(entry));

            Metadata after = state();
            Metadata withOnlyNewCounters = before.with(after.index(), after.term(), after.removals(), before.lineage());
            boolean hasChanged = !after.equals(withOnlyNewCounters);
            try {
                assertThat(second).isEqualTo(result);
                assertThat(restarted.read("")).isEqualTo(after);
                if (hasChanged) {
                    effectiveTypes.add(command.getClass());
                    assertThat(result.exception()).as("rejection of a change").isEmpty();
                    LedgerInvariants.checkStep(before, command, after);
                }
            } catch (AssertionError e) {
                throw new AssertionError(name + ": " + e.getMessage() + "\nafter " + command + "\non " + before, e);
            }
        }
    }
}
