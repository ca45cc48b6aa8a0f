package dev.pando.lab.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.cli.Cli;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.PandoFacade;
import dev.pando.lab.chaos.Call.Outcome;
import dev.pando.lab.chaos.MapCall.Kind;
import dev.pando.lab.process.Cluster;
import dev.pando.lab.process.MemberProcess;
import dev.pando.lab.process.PlacementStrategy;
import dev.pando.lab.process.ProgressLog;
import dev.pando.lab.process.ScriptedMember;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("real-clock")
final class NemesisTest {
    /** The run's deadline, which the clock reaches during the first fault. */
    private static final long END_NS = 1;

    private final AtomicLong clockNs = new AtomicLong();
    private final Calls calls = new Calls(Writer.nullWriter(), clockNs::get);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @BeforeEach
    void satisfyEveryWaitForAnAcknowledgedWrite() {
        calls.add(new MapCall(1, Kind.PUT, "k", 1, 0, 101, 0, Long.MAX_VALUE, Outcome.OK));
    }

    @Test
    void unexpectedMemberExitFailsTheRun() throws Exception {
        try (Cluster cluster = cluster()) {
            cluster.grow(1);
            MemberProcess member = cluster.members().get(0);

            assertThatThrownBy(() -> nemesis(cluster, member::kill).run(END_NS, part -> {}))
                    .isInstanceOf(CommandException.class)
                    .hasMessageContaining("exited unexpectedly");
        }
    }

    @Test
    void injectedFaultsAreCounted() throws Exception {
        try (Cluster cluster = cluster()) {
            cluster.grow(1);
            Nemesis nemesis = nemesis(cluster, () -> {});
            nemesis.run(END_NS, part -> {});

            assertThat(nemesis.counts()).isEqualTo(Map.of(FaultKind.RESTART, 1));
        }
    }

    private interface Action {
        void run() throws InterruptedException;
    }

    private Nemesis nemesis(Cluster cluster, Action action) {
        Fault fault = () -> {
            action.run();
            clockNs.set(END_NS);
            return Fault.Injection.completed("did something");
        };
        return new Nemesis(
                cluster,
                Map.of(FaultKind.RESTART, fault),
                new Random(1),
                Duration.ofMillis(1),
                calls,
                (healedNs, limit) -> {},
                new Availability(),
                new ProgressLog(new Cli(PandoFacade.PANDO).environment()));
    }

    private Cluster cluster() {
        return new Cluster(
                folder, PlacementStrategy.onLoopback(ScriptedMember.that("runs")), List.of(), PandoFacade.PANDO);
    }
}
