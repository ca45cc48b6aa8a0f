package dev.pando.testkit.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CommandContext;
import dev.pando.HostOptions;
import dev.pando.MachineContext;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.internal.argument.DirectoryFactory;
import dev.pando.testkit.LogUse;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.plan.PlanGenerator;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.world.HostObserver;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * In simulations, {@link FileMachine} reports a member that calls its state machine in a forbidden order. Each test
 * plays such a member. It begins with an open instance that has applied one command, and has not ended that batch.
 */
final class FileMachineTest {
    private record Context(Path directory, Optional<String> group) implements MachineContext {}

    private record Position(long index, long timeMs, RandomGenerator random) implements CommandContext {}

    private static final byte[] QUERY = KeyValueMachine.query(0);

    private final World world = new World(1);
    private final SimulatedMachine host = world.machine(new SimulatedMachine.Owner() {});
    private final List<String> violations = new ArrayList<>();
    private final FileMachines machines = new FileMachines(
            world,
            PlanGenerator.generate(SimulationOptions.DEFAULT.logUse(LogUse.FILES), 1)
                    .workload(),
            new SituationCounter(first -> {}),
            found -> violations.add(found.detail()));

    private Path directory;
    private FileMachine<byte[], ?> machine;

    @BeforeEach
    void openFirstInstance() throws IOException {
        Path location =
                host.startHost(HostOptions.defaults(), new HostObserver() {}).machineDirectory(Path.of("/data"));
        directory = Files.createDirectories(location);
        machine = open();
        Position position = new Position(/* index= */ 1, /* timeMs= */ 0, new SplittableRandom(1));
        byte[] command = new Payload(/* key= */ 0, /* value= */ 1).encode(Payload.MIN_BYTES);
        machine.apply(position, command);
    }

    @AfterEach
    void closingTheWorldDeletesTheDirectory() {
        world.close();
        assertThat(directory.getParent().getParent()).doesNotExist();
    }

    @SuppressWarnings("unchecked")
    private FileMachine<byte[], ?> open() {
        RaftOptions options = machines.register(
                Raft.options(), KeyValueMachine.TYPE, () -> new KeyValueMachine(/* givesView= */ false));
        DirectoryFactory<?, ?> factory =
                (DirectoryFactory<?, ?>) options.machines().get(0).factory();
        return (FileMachine<byte[], ?>) factory.function().apply(new Context(directory, Optional.empty()));
    }

    private void assertReported(String problem) {
        assertThat(violations).singleElement().asString().endsWith(problem);
    }

    @Test
    void readInsideABatchIsReported() {
        machine.query(QUERY);
        assertReported("was read before its batch had ended");
    }

    @Test
    void useAfterCloseIsReported() {
        machine.close();
        machine.nextDeadlineMs();
        assertReported("was used after it was closed");
    }

    @Test
    void secondCloseIsReported() {
        machine.close();
        machine.close();
        assertReported("was closed twice");
    }

    @Test
    void closeDuringAReadIsReported() {
        machine.endBatch();
        machine.beginRead(QUERY);
        machine.close();
        assertReported("was closed during a read");
    }

    @Test
    void successorBeforeCloseIsReported() {
        open();
        assertReported("was opened before its predecessor was closed");
    }

    @Test
    void directoryThatIsNotResetAfterACrashIsReported() {
        machine.endBatch();
        host.crash();
        open();
        assertReported("the files are not those of a checkpoint");
    }
}
