package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.RealClock;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member stops gracefully while its state machine has a backlog of committed commands. Uses real threads and files. */
@Tag("real-clock")
@Tag("extended")
final class CloseWithBacklogTest {
    private static final String LISTEN = "127.0.0.1:0";
    private static final MachineType<Long, Long> TYPE = new MachineType<>("sum", Codec.longs(), Codec.longs());
    private static final int BACKLOG = 50;

    @TempDir
    Path dir;

    private final CompletableFuture<Void> release = new CompletableFuture<>();

    /** Applies nothing until the test releases it. */
    private final class HeldSum implements StateMachine<Long, Long> {
        private long sum;

        @Override
        public Long apply(CommandContext context, Long command) {
            release.join();
            sum += command;
            return sum;
        }

        @Override
        public Long query(Long ignored) {
            return sum;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(sum);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            sum = new DataInputStream(in).readLong();
        }
    }

    @AfterEach
    void unblock() {
        release.complete(null);
    }

    private RaftOptions options() {
        return Raft.options().machine(TYPE, HeldSum::new);
    }

    private RaftOptions options(String name) {
        return options().dataDir(dir.resolve(name)).segmentBytes(64 << 10).electionTimeout(RealClock.ELECTION_TIMEOUT);
    }

    /** Stops a member during a backlog, and releases the state machine only once the member rejects commands. */
    private void assertFinishesBacklog(Member member, Runnable stop) {
        Machine<Long, Long> sum = member.machine(TYPE);
        List<CompletableFuture<Long>> accepted =
                Stream.generate(() -> sum.submitAsync(1L)).limit(BACKLOG).toList();

        CompletableFuture<Void> stopped = CompletableFuture.runAsync(stop, task -> new Thread(task).start());
        CompletableFuture<Throwable> rejection = new CompletableFuture<>();
        while (!rejection.isDone()) {
            CompletableFuture<?> unused = sum.submitAsync(0L).exceptionally(failure -> {
                rejection.complete(failure);
                return 0L;
            });
            member.clusterStatus().join(); // paces the loop
        }
        release.complete(null);
        stopped.join();

        assertThat(rejection.join()).isInstanceOf(NotDoneException.class);
        assertThat(accepted.stream().map(CompletableFuture::join))
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(1, BACKLOG).boxed().toList());
    }

    @Test
    void followerFinishesItsBacklogAndShowsItAfterARestartWithoutALeader() {
        try (Member leader = options("leader").start(LISTEN);
                Member follower = options("follower").join(LISTEN, leader.self().address())) {
            assertFinishesBacklog(follower, follower::close);
        }

        try (Member alone = options("follower").start(LISTEN)) {
            assertThat(alone.machine(TYPE).read(0L, Consistency.LOCAL)).isEqualTo(BACKLOG);
        }
    }

    @Test
    void leavingMemberFinishesItsBacklog() {
        try (Member leader = options("leader").start(LISTEN);
                Member leaving = options("leaving").join(LISTEN, leader.self().address())) {
            assertFinishesBacklog(leaving, leaving::leave);
        }
    }

    @Test
    void closingHostFinishesItsReplicasBacklog() {
        try (Host host = Raft.options().dataDir(dir).host(LISTEN, name -> options(), HostOptions.defaults())) {
            assertFinishesBacklog(host.start("sums"), host::close);
        }
    }
}
