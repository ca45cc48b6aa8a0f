package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.append;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CompactionPolicy;
import dev.pando.Entry;
import dev.pando.FileStateMachine;
import dev.pando.MachineType;
import dev.pando.MemberEvent;
import dev.pando.Projection;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.Status;
import dev.pando.Status.Failure;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failing snapshots and a stopped projection show in the status while they last, and leave the member ready. */
@Tag("slow")
final class OngoingFailuresTest {
    private static final MachineType<String, String> TYPE = new MachineType<>("echo", Codec.strings(), Codec.strings());
    private static final long RETRY_MS = 62_000;

    private final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);
    private String failingMethod = "";
    private boolean isDue;

    private class Echo implements StateMachine<String, String> {
        @Override
        public String apply(CommandContext context, String command) {
            return command;
        }

        @Override
        public String query(String query) {
            return query;
        }

        @Override
        public void snapshot(OutputStream out) {
            enter("snapshot");
        }

        @Override
        public void restore(InputStream in) {}
    }

    private final class EchoInFiles extends Echo implements FileStateMachine<String, String> {
        @Override
        public Callable<Set<Path>> checkpoint(Path directory) {
            enter("checkpoint");
            return () -> {
                enter("checkpoint task");
                Files.writeString(directory.resolve("data"), "echo");
                return Set.of();
            };
        }
    }

    private final class Empty implements Projection.State {
        @Override
        public void apply(Entry entry) {
            enter("apply");
        }

        @Override
        public List<byte[]> snapshot() {
            enter("snapshot");
            return List.of();
        }

        @Override
        public void restore(byte[] event) {}
    }

    @AfterEach
    void deleteFiles() {
        cluster.deleteFiles();
    }

    private void enter(String method) {
        if (method.equals(failingMethod)) {
            throw new IllegalStateException("outer", new ArithmeticException("a bug in " + method));
        }
    }

    /** Starts two members, and returns the follower. */
    private SimulatedMachine start(UnaryOperator<RaftOptions> application) {
        CompactionPolicy policy = situation -> {
            enter("policy");
            return isDue;
        };
        cluster.grow(
                2, options -> application.apply(options).segmentBytes(64 << 10).compaction(policy));
        return cluster.othersThan(cluster.leader()).get(0);
    }

    private void assertShown(SimulatedMachine follower, Failure.Kind kind) {
        Status own = member(follower).status();
        assertThat(own.failures()).map(Failure::kind).containsExactly(kind);
        Failure failure = own.failures().get(0);
        assertThat(failure.message()).contains("a bug in " + failingMethod);
        assertThat(own.events())
                .filteredOn(event -> event.kind() == MemberEvent.Kind.FAILURE)
                .map(MemberEvent::detail)
                .containsExactly(failure.message());
        Status ofLeader = member(cluster.leader()).status();
        assertThat(ofLeader.failures()).contains(failure);
        assertThat(ofLeader.ownFailures()).doesNotContain(failure);
        assertThat(cluster.machines()).allMatch(host -> member(host).readiness().isReady());
    }

    private void assertNoneAfter(long millis) {
        cluster.runFor(millis);
        assertThat(cluster.machines())
                .flatMap(host -> member(host).status().failures())
                .isEmpty();
    }

    private void assertSnapshotsFailUntilFixed(SimulatedMachine follower, String method) {
        failingMethod = method;
        isDue = !method.equals("policy");
        cluster.runFor(RETRY_MS);
        assertShown(follower, Failure.Kind.SNAPSHOT);

        failingMethod = "";
        assertNoneAfter(RETRY_MS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot", "policy", "checkpoint", "checkpoint task"})
    void failingSnapshotsOfAStateMachineShowUntilARetrySucceeds(String method) {
        SimulatedMachine follower = start(options -> method.startsWith("checkpoint")
                ? options.machineInDirectory(TYPE, context -> new EchoInFiles())
                : options.machine(TYPE, Echo::new));
        cluster.await(member(follower).machine(TYPE).submitAsync("a"));

        assertSnapshotsFailUntilFixed(follower, method);
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot", "policy"})
    void failingSnapshotsOfAProjectionShowUntilARetrySucceeds(String method) {
        SimulatedMachine follower = start(options -> options);
        member(follower).log().project(Empty::new);
        cluster.await(append(follower, "a"));

        assertSnapshotsFailUntilFixed(follower, method);
    }

    @Test
    void failedRequestForASnapshotShowsUntilTheNextSnapshot() {
        SimulatedMachine follower = start(options -> options.machine(TYPE, Echo::new));
        cluster.await(member(follower).machine(TYPE).submitAsync("a"));
        failingMethod = "snapshot";
        cluster.failureOf(member(follower).compactAsync());
        cluster.runFor(RETRY_MS);
        assertShown(follower, Failure.Kind.SNAPSHOT);

        failingMethod = "";
        cluster.await(member(follower).compactAsync());
        assertNoneAfter(2_000);
    }

    @Test
    void stoppedProjectionShowsUntilAnotherStartsButAClosedOneDoesNot() {
        SimulatedMachine follower = start(options -> options);
        member(follower).log().project(Empty::new);
        failingMethod = "apply";
        cluster.await(append(follower, "a"));
        cluster.runFor(2_000);
        assertShown(follower, Failure.Kind.PROJECTION);

        failingMethod = "";
        Projection<Empty> successor = member(follower).log().project(Empty::new);
        assertNoneAfter(2_000);
        successor.close();
        assertNoneAfter(2_000);
    }
}
