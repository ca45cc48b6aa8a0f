package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.Raft;
import dev.pando.StateMachine;
import dev.pando.client.ThreadlessClient;
import dev.pando.transport.Packet;
import dev.pando.transport.testing.MemoryOptions;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member sends every query result over a slow link, and computes results only as fast as the link takes them. */
@Tag("extended")
final class QueryBackPressureTest {
    private static final MachineType<byte[], byte[]> TYPE = new MachineType<>("filler", Codec.bytes(), Codec.bytes());
    private static final int RESULT_BYTES = 1 << 20;
    private static final int QUERIES = 20;

    /** The send queue holds a fifth of all results. */
    private final SimulatedCluster cluster = SimulatedCluster.of(
            1,
            1,
            Raft.options().segmentBytes(256 << 10).machine(TYPE, Filler::new),
            MemoryOptions.defaults().withSendQueueBytes(4 << 20));

    private final SimulatedMachine member = cluster.leader();
    private final SimulatedMachine remote = cluster.machine();
    private int queriesRun;

    /** Fills each result with the first byte of its query. */
    private final class Filler implements StateMachine<byte[], byte[]> {
        @Override
        public byte[] apply(CommandContext context, byte[] command) {
            return command;
        }

        @Override
        public byte[] query(byte[] query) {
            queriesRun++;
            return filled(query[0]);
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    private static byte[] filled(int with) {
        byte[] bytes = new byte[RESULT_BYTES];
        Arrays.fill(bytes, (byte) with);
        return bytes;
    }

    private static boolean startsResponse(Packet packet) {
        return !(packet instanceof Packet.QueryChunk chunk) || chunk.offset() == 0;
    }

    private void slowDownResponses() {
        cluster.network().delays(member.host(), remote.host(), 500_000_000, 500_000_000);
    }

    @Test
    void everyResultArrivesAndFewAreHeld() {
        slowDownResponses();
        List<CompletableFuture<byte[]>> results = new ArrayList<>();
        remote.startClient((loop, transport) -> {
            ThreadlessClient client =
                    new ThreadlessClient(loop, transport, cluster.random(), List.of(member.address()));
            for (int i = 0; i < QUERIES; i++) {
                results.add(client.read(TYPE, new byte[] {(byte) i}, Consistency.LINEARIZABLE));
            }
        });
        for (int i = 0; i < QUERIES; i++) {
            assertThat(Arrays.equals(cluster.await(results.get(i)), filled(i))).isTrue();
            assertThat(queriesRun).isLessThanOrEqualTo(i + 4);
        }
        assertThat(queriesRun).isEqualTo(QUERIES);
    }

    @Test
    void aClientThatSendsTooManyQueryBytesIsToldToRetry() {
        SimulatedCluster roomy =
                SimulatedCluster.of(1, 1, Raft.options().segmentBytes(256 << 10).machine(TYPE, Filler::new));
        SimulatedMachine client = roomy.machine();
        roomy.network().delays(roomy.leader().host(), client.host(), 500_000_000, 500_000_000);
        Packet[] queries = IntStream.range(0, 8)
                .mapToObj(i -> new Packet.Query(i, TYPE.id(), Packet.Query.Freshness.LOCAL, new byte[4 << 20]))
                .toArray(Packet[]::new);
        Requester requester = Requester.sendFrom(client, roomy.leader(), queries);
        roomy.runUntil(
                () -> requester.responses().stream()
                                .filter(QueryBackPressureTest::startsResponse)
                                .count()
                        == queries.length,
                60_000,
                "all responses");
        assertThat(queriesRun).isBetween(4, 5);
        assertThat(requester.responses())
                .filteredOn(Packet.Refused.class::isInstance)
                .hasSize(queries.length - queriesRun)
                .allMatch(answer -> ((Packet.Refused) answer).refusal().code() == Packet.Refusal.Code.BUSY);
    }
}
