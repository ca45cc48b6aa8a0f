package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.MachineType;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.MemberEvent;
import dev.pando.StateMachine;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * During a rolling upgrade, the command "new" may arrive early, while the old release still rejects it. A guarded
 * release checks {@code context.version()}, and rejects the command too. An unguarded release accepts it, so its state
 * machine must be halted, even if the two releases encode their results differently.
 */
@Tag("extended")
final class UpgradeMistakesTest {
    private static final MachineType<String, String> OLD = new MachineType<>("m", Codec.strings(), Codec.strings());
    private static final MachineType<String, String> NEW = new MachineType<>(
                    "m", Codec.strings().withRequiredVersion(command -> command.equals("new") ? 1 : 0), Codec.strings())
            .withVersion(1);
    private static final String OLD_RESULT = "{\"a\":1}";
    private static final String NEW_RESULT = "{\"a\":1,\"b\":2}";

    private final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);
    private final List<SimulatedMachine> all = new ArrayList<>();

    /** Returns a fixed result, and rejects the command "new" unless {@code acceptsNew} holds. */
    private record Release(String result, Predicate<CommandContext> acceptsNew)
            implements StateMachine<String, String> {
        @Override
        public String apply(CommandContext context, String command) {
            if (command.equals("new") && !acceptsNew.test(context)) {
                throw new CommandRejectedException("Unknown command.");
            }
            return result;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    private void startOldRelease() {
        for (int i = 0; i < 3; i++) {
            SimulatedMachine host = cluster.machine();
            host.tune(options -> options.machine(OLD, () -> new Release(OLD_RESULT, context -> false)));
            cluster.up(host, all.isEmpty() ? Intent.START : Intent.JOIN, all.toArray(SimulatedMachine[]::new));
            all.add(host);
            cluster.runFor(300); // the members send their checksums at different times
        }
    }

    private void upgradeLast(MachineType<String, String> type, String result, Predicate<CommandContext> acceptsNew) {
        SimulatedMachine host = all.get(2);
        host.kill();
        host.tune(options -> options.machine(type, () -> new Release(result, acceptsNew)));
        assertThat(host.start(Intent.RESUME, List.of())).isNull();
        cluster.runFor(5_000);
    }

    /** Submits a command through a member with the old release, and ignores a failure. */
    private void submit(String command) {
        cluster.await(member(all.get(0)).machine(OLD).submitAsync(command).exceptionally(rejection -> ""));
    }

    private void runLoad(int commands) {
        for (int i = 0; i < commands; i++) {
            submit("old");
            cluster.runFor(20);
        }
    }

    private void submitNewCommandUnderLoad() {
        // Members compare checksums of their results once a second. At 20 ms per command, the load covers one
        // comparison before the new command, and two after it.
        runLoad(70);
        submit("new");
        runLoad(120);
    }

    private boolean hasHaltedAsDiverged(SimulatedMachine host) {
        return member(host).status().events().stream()
                .map(MemberEvent::detail)
                .anyMatch(detail -> detail.contains("has diverged, and is halted"));
    }

    private MachineStatus upgradedStatus() {
        return member(all.get(2)).status().machines().orElseThrow().details().get(0);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, true", "1, false"})
    void memberWithAnotherEncodingHaltsUnderLoadIfItAloneAcceptsACommand(int version, boolean isJson) {
        startOldRelease();
        upgradeLast(OLD.withVersion(version), isJson ? NEW_RESULT : "binary", /* acceptsNew= */ context -> true);

        submitNewCommandUnderLoad();

        assertThat(all).map(this::hasHaltedAsDiverged).containsExactly(false, false, true);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void guardedReleaseRejectsAnEarlyCommandAndContinues(boolean isJson) {
        startOldRelease();
        submitNewCommandUnderLoad();
        upgradeLast(NEW, isJson ? NEW_RESULT : "binary", /* acceptsNew= */ context -> context.version() >= 1);

        submitNewCommandUnderLoad();

        assertThat(upgradedStatus().haltedIndex()).isZero();
        assertThat(all)
                .map(host -> member(host).status().vitals().divergedMachines())
                .containsOnly(0L);
    }

    @Test
    void unguardedReleaseHaltsAtAnEarlyCommandUntilItIsCorrected() {
        startOldRelease();
        submitNewCommandUnderLoad();

        upgradeLast(NEW, NEW_RESULT, /* acceptsNew= */ context -> true);
        assertThat(upgradedStatus().trouble()).contains("requires version 1", "context.version()");

        upgradeLast(NEW, NEW_RESULT, /* acceptsNew= */ context -> context.version() >= 1);
        assertThat(upgradedStatus().haltedIndex()).isZero();
    }
}
