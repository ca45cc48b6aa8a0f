package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A replica whose state machine has halted must not replace a healthy one, and its log must stay bounded. Uses real
 * sockets and files.
 */
@Tag("real-clock")
@Tag("slow")
final class UnhealthyReplicaTest {
    private static final MachineType<byte[], Long> FRAGILE = new MachineType<>("fragile", Codec.bytes(), Codec.longs());
    private static final MachineType<byte[], Long> OTHER = new MachineType<>("other", Codec.bytes(), Codec.longs());

    @TempDir
    private Path dir;

    private record Length(boolean fails) implements StateMachine<byte[], Long> {
        @Override
        public Long apply(CommandContext context, byte[] command) {
            if (fails) {
                throw new NoClassDefFoundError("a missing library");
            }
            return (long) command.length;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    private static RaftOptions options(boolean fails) {
        return TestOptions.realClock()
                .segmentBytes(1 << 20)
                .compaction(CompactionPolicy.bySize(1 << 20))
                .machine(FRAGILE, () -> new Length(fails))
                .machine(OTHER, () -> new Length(false));
    }

    private Host host(boolean fails) {
        return TestOptions.realClock()
                .dataDir(dir.resolve("host-" + fails))
                .host("127.0.0.1:0", name -> options(fails));
    }

    @Test
    void drainOntoAHaltedReplicaFailsWithTheCauseAndKeepsTheOldOne() {
        try (Host old = host(/* fails= */ false);
                Host faulty = host(/* fails= */ true);
                PandoClient hosts = PandoClient.connect(old.address(), faulty.address())) {
            Member member = old.start("g");
            member.machine(FRAGILE).submit(new byte[1]);

            assertThatThrownBy(() -> hosts.groups().drain(old.address()))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageContaining("a missing library");

            assertThat(member.machine(FRAGILE).submit(new byte[2])).isEqualTo(2);
            assertThat(member.roster().voters()).containsExactly(member.self());
            assertThat(member.roster().replicas()).isEmpty();
        }
    }

    @Test
    void haltedFollowerCopiesTheLeadersSnapshot() throws Exception {
        try (Member leader =
                        options(/* fails= */ false).dataDir(dir.resolve("a")).start("127.0.0.1:0");
                Member halted = options(/* fails= */ true)
                        .dataDir(dir.resolve("b"))
                        .join("127.0.0.1:0", leader.self().address())) {
            CompletableFuture<Void> copied = new CompletableFuture<>();
            halted.onEvent(event -> {
                if (event.kind() == MemberEvent.Kind.SNAPSHOT_RECEIVED) {
                    copied.complete(null);
                }
            });
            leader.machine(FRAGILE).submit(new byte[1]);
            // This entry is large enough to make the leader take a snapshot.
            leader.machine(OTHER).submit(new byte[1 << 20]);

            copied.get();

            assertThat(halted.status().vitals().storage().snapshotIndex())
                    .isGreaterThan(halted.status().machines().orElseThrow().haltedIndex());
            assertThat(halted.readiness().state()).isEqualTo(Readiness.State.HALTED);
        }
    }

    @Test
    void clientIsRejectedAtTheLogLimitAndCanEndTheHalt() {
        try (Member member = options(/* fails= */ true).dataDir(dir).start("127.0.0.1:0");
                PandoClient client = PandoClient.connect(member.self().address())) {
            assertThatThrownBy(() -> member.machine(FRAGILE).submit(new byte[1]))
                    .isInstanceOf(MachineHaltedException.class);

            // The halted member cannot compact its log, which reaches its limit within these 6 MiB.
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 6; i++) {
                            client.machine(OTHER).submit(new byte[1 << 20]);
                        }
                    })
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageContaining("skip the failing command");

            client.skip(member.status().machines().orElseThrow().haltedIndex());
            assertThat(client.machine(OTHER).submit(new byte[3])).isEqualTo(3);
        }
    }
}
