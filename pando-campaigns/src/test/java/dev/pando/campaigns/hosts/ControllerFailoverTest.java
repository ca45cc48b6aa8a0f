package dev.pando.campaigns.hosts;

import static dev.pando.campaigns.hosts.FleetScenario.creation;
import static dev.pando.campaigns.hosts.FleetScenario.drain;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Fleet;
import dev.pando.backup.BackupWriter;
import dev.pando.client.hosts.HostRequests;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.MetadataMachine;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.runtime.local.LocalMember;
import dev.pando.transport.HostPacket;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A fleet's operation must complete although its controller, its caller or a founder is lost. A founder is the host
 * that bootstraps a new group.
 *
 * <p>{@link FleetScenario} explains fleets, their controller and their metadata group.
 */
@Tag("slow")
final class ControllerFailoverTest {

    private static final long UPLOAD_ID = 7;

    enum Loss {
        CRASH,
        ISOLATION,
        PAUSE
    }

    @ParameterizedTest
    @EnumSource
    void creationCompletesIfTheControllerIsLostAfterAnyStep(Loss loss) {
        afterEachStep(
                loss,
                /* minSteps= */ 4,
                fleet -> creation("a"),
                (fleet, goal) -> {
                    fleet.writeName("a");
                    fleet.assertIntact("a");
                });
    }

    @ParameterizedTest
    @EnumSource
    void drainCompletesIfTheControllerIsLostAfterAnyStep(Loss loss) {
        afterEachStep(loss, /* minSteps= */ 6, this::prepareDrain, this::checkDrain);
    }

    private Goal prepareDrain(FleetScenario fleet) {
        fleet.create("a");
        return drain(fleet.awaitLeader("a"));
    }

    private void checkDrain(FleetScenario fleet, Goal goal) {
        fleet.assertIntact("a");
        SimulatedHost drained = fleet.at(goal.hosts().get(0));
        assertThat(fleet.voters("a")).doesNotContain(drained);
    }

    @ParameterizedTest
    @EnumSource
    void deletionCompletesIfTheControllerIsLostAfterAnyStep(Loss loss) {
        afterEachStep(loss, /* minSteps= */ 1, this::prepareDeletion, (fleet, goal) -> checkDeletion(fleet));
    }

    private Goal prepareDeletion(FleetScenario fleet) {
        fleet.create("a", "b");
        return Goal.deletion(List.of("a"));
    }

    private void checkDeletion(FleetScenario fleet) {
        fleet.eventually(() -> fleet.holders("a").isEmpty(), "the replicas to be deleted");
        fleet.assertIntact("b");
    }

    /**
     * Repeats a run, and loses the controller one step later each time. A step is a commit in any group. The runs end
     * when the operation finishes before the loss, which must take at least {@code minSteps} steps.
     */
    private static void afterEachStep(
            Loss loss, int minSteps, Function<FleetScenario, Goal> prepare, BiConsumer<FleetScenario, Goal> check) {
        for (int steps = 0; ; steps++) {
            FleetScenario fleet = FleetScenario.formed(4, /* seed= */ 1);
            Goal goal = prepare.apply(fleet);
            fleet.caller().submit(goal);
            fleet.runUntil(() -> fleet.state().running().findAny().isPresent(), 10_000, "the operation to be recorded");
            long token = fleet.state().running().findAny().orElseThrow().token();
            fleet.caller().machine().kill();
            long target = commits(fleet) + steps;
            fleet.runUntil(() -> commits(fleet) >= target || !fleet.state().isRunning(token), 60_000, "step " + steps);
            if (!fleet.state().isRunning(token)) {
                assertThat(steps).isGreaterThanOrEqualTo(minSteps);
                return;
            }
            loseController(fleet, loss);
            fleet.awaitDone(token);
            check.accept(fleet, goal);
        }
    }

    private static long commits(FleetScenario fleet) {
        return fleet.hosts.histories().stream()
                .mapToLong(group -> group.history().committedIndex())
                .sum();
    }

    private static void loseController(FleetScenario fleet, Loss loss) {
        SimulatedHost controller = fleet.controller();
        long term = fleet.state().term();
        switch (loss) {
            case CRASH -> controller.crash();
            case ISOLATION -> fleet.cutOff(controller);
            case PAUSE -> controller.machine().pauseFor(Duration.ofSeconds(5).toNanos());
        }
        fleet.eventually(() -> fleet.state().term() > term, "another controller");
        fleet.runFor(1_000);
        fleet.heal();
        controller.start();
    }

    @Test
    void lateCommandsAndStepsOfADeposedControllerAreRejected() {
        FleetScenario fleet = FleetScenario.formed(3, /* seed= */ 1);
        fleet.create("a");
        Metadata old = fleet.state();
        ClusterId cluster = old.active("a").get(0).cluster();
        loseController(fleet, Loss.ISOLATION);
        SimulatedHost host = fleet.controller();
        HostPacket.Operate leave = new HostPacket.Operate(0, HostPacket.Operation.LEAVE, "a", cluster, null, List.of());

        Request.Step lateStep = new Request.Step(old.lineage().id(), old.term(), leave);
        Throwable rejection = fleet.failureOf(fleet.requests().call(host.address(), lateStep));
        assertThat(rejection).hasMessageContaining("was deposed");

        Command lateCommand = new Command.Fenced(old.term(), new Command.TakeOver());
        LocalMember leader = host.runtime().metadataMember().orElseThrow();
        MetadataMachine.Result result =
                fleet.await(leader.machine(MetadataMachine.TYPE).submitAsync(lateCommand));
        assertThat(result.message()).contains("was deposed");
        fleet.assertIntact("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void founderThatDiedBeforeReportingLosesItsReplicaToTheClusterCreatedElsewhere(boolean isDirectStart) {
        FleetScenario fleet = FleetScenario.formed(4, /* seed= */ 2);
        if (isDirectStart) {
            fleet.host(1).runtime().start("a");
        } else {
            fleet.caller().submit(creation("a"));
        }
        fleet.runUntil(() -> hasFirstReplica(fleet, /* needsCommit= */ isDirectStart), 10_000, "the first replica");
        GroupHistory abandoned = fleet.hosts.latest("a");
        SimulatedHost founder = founder(fleet);
        founder.crash();
        if (isDirectStart) {
            fleet.run(creation("a"));
        }
        fleet.eventually(() -> fleet.group("a") != null, "another cluster");
        fleet.writeName("a");

        // The founder returns, but must not run its replica while it cannot reach the fleet.
        fleet.cutOff(founder);
        fleet.restart(founder);
        fleet.runFor(3_000);
        assertThat(founder.member("a")).isNull();
        fleet.heal();

        fleet.assertIntact("a");
        assertThat(fleet.group("a")).isNotSameAs(abandoned);
        assertThat(founder.state("a")).isNull();
    }

    @Test
    void founderThatCrashesAtAnyTimeDuringTheBootstrapNeverBootstrapsAgain() {
        for (int delayMs = 0; delayMs < 40; delayMs += 2) {
            FleetScenario fleet = FleetScenario.formed(3, /* seed= */ delayMs);
            fleet.caller().submit(creation("a"));
            fleet.runUntil(() -> fleet.hosts.latest("a") != null, 10_000, "the bootstrap");
            SimulatedHost founder = founder(fleet);
            fleet.runFor(delayMs);
            founder.crash();
            fleet.restart(founder);

            fleet.eventually(() -> fleet.group("a") != null, "the group");
            fleet.writeName("a");
            fleet.assertIntact("a");
            LogEntry firstEntry = fleet.history("a").committed().get(0);
            assertThat(Configuration.decode(firstEntry.payload()).voters()).hasSize(3);
        }
    }

    @Test
    void restoreOutlivesItsCallerAndTheController() throws IOException {
        FleetScenario fleet = FleetScenario.formed(4, /* seed= */ 3);
        fleet.create("a");
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        BackupWriter writer =
                new BackupWriter(backup, fleet.state().active("a").get(0).cluster());
        for (LogEntry entry : fleet.history("a").committed()) {
            writer.write(entry);
        }
        writer.finish();

        // Two hosts store the backup. Both will crash, and only the keeper returns.
        SimulatedHost controller = fleet.controller();
        SimulatedHost keeper = fleet.othersThan(controller).get(0);
        List<String> copies = List.of(controller.address(), keeper.address());
        HostRequests requests = fleet.requests();
        for (String host : copies) {
            fleet.await(
                    requests.upload(host, new HostPacket.Upload(UPLOAD_ID, 0, ByteBuffer.wrap(backup.toByteArray()))));
            fleet.await(requests.call(host, new Request.Keep(UPLOAD_ID)));
        }
        Goal.Upload upload = new Goal.Upload(UPLOAD_ID, copies, /* advanceIndexBy= */ 0);
        long token = fleet.submit(Goal.restore(Map.of("copy", upload), /* replicas= */ 3));
        fleet.caller().machine().kill();
        fleet.runUntil(() -> !fleet.state().bindings().isEmpty(), 10_000, "the restore to begin");

        controller.crash();
        keeper.crash();
        fleet.restart(keeper);

        fleet.awaitDone(token);
        fleet.runFor(1_000);
        assertThat(fleet.holders("copy"))
                .hasSize(3)
                .allSatisfy(host -> assertThat(fleet.read(host, "copy")).containsExactly("a"));
    }

    @Test
    void cancelledDrainStopsMovingAndKeepsEveryVoter() {
        FleetScenario fleet = FleetScenario.formed(4, /* seed= */ 4);
        fleet.create("a", "b", "c", "d", "e", "f");
        long token = fleet.submit(drain(fleet.host(0)));
        fleet.runUntil(() -> !fleet.state().operation(token).progress().steps().isEmpty(), 30_000, "the first move");

        boolean isCancelled = fleet.await(fleet.caller().commit(new Command.Cancel(token)));
        assertThat(isCancelled).isTrue();
        fleet.runFor(5_000);

        assertThat(fleet.awaitEnd(token).state()).isEqualTo(Fleet.Operation.State.CANCELLED);
        assertThat(fleet.host(0).runtime().groups()).isNotEmpty();
        fleet.assertIntact("a", "b", "c", "d", "e", "f");
    }

    /** Returns the founder of the only group that is being created. */
    private static SimulatedHost founder(FleetScenario fleet) {
        String address = fleet.state().bindings().values().iterator().next().founder();
        return fleet.at(address);
    }

    private static boolean hasFirstReplica(FleetScenario fleet, boolean needsCommit) {
        GroupHistory group = fleet.hosts.latest("a");
        if (group == null) {
            return false;
        }
        return !needsCommit || group.history().committedIndex() > 0;
    }
}
