package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.Raft;
import dev.pando.StateMachine;
import dev.pando.client.ThreadlessClient;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.internal.command.ResultChunks;
import dev.pando.transport.Packet;
import dev.pando.transport.testing.MemoryOptions;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the responses that members send for clients' commands and queries. */
@Tag("extended")
final class CommandResultsTest {
    private static final long SESSION = 77;
    private static final long FAILS = -1;

    private static final MachineType<Long, byte[]> TYPE = new MachineType<>("filler", Codec.longs(), Codec.bytes());

    private final SimulatedCluster cluster =
            SimulatedCluster.of(3, 1, Raft.options().segmentBytes(256 << 10).machine(TYPE, Filler::new));

    /** A command gives the length of its result. Each byte of the result is the number of commands so far. */
    private static final class Filler implements StateMachine<Long, byte[]> {
        private byte commands;

        @Override
        public byte[] apply(CommandContext context, Long size) {
            if (size == FAILS) {
                throw new IllegalStateException("It can't.");
            }
            commands++;
            return filled(size, commands);
        }

        @Override
        public byte[] query(Long size) {
            return filled(size, commands);
        }

        private static byte[] filled(long size, byte with) {
            byte[] bytes = new byte[(int) size];
            Arrays.fill(bytes, with);
            return bytes;
        }

        @Override
        public void snapshot(OutputStream out) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void restore(InputStream in) {
            throw new UnsupportedOperationException();
        }
    }

    /** Sends a request, and returns the responses that arrive within a second. */
    private List<Packet> exchange(SimulatedMachine member, Packet request) {
        Requester requester = Requester.sendFrom(cluster.machine(), member, request);
        cluster.runFor(1_000);
        return withWholeResults(requester.responses());
    }

    private static List<Packet> withWholeResults(List<Packet> responses) {
        ResultChunks chunks = new ResultChunks();
        return responses.stream()
                .map(response -> response instanceof Packet.ResultChunk chunk ? chunks.add(chunk) : response)
                .filter(Objects::nonNull)
                .toList();
    }

    private long open() {
        List<Packet> responses = exchange(follower(), new Packet.OpenSession(1, SESSION, null, 60_000, false));
        return ((Packet.SessionOpened) responses.get(0)).index();
    }

    private SimulatedMachine follower() {
        return cluster.othersThan(cluster.leader()).stream()
                .filter(machine -> machine.member() != null)
                .findFirst()
                .orElseThrow();
    }

    private static Packet.Append commands(long opened, long first, Long... sizes) {
        List<byte[]> encoded = new ArrayList<>();
        for (Long size : sizes) {
            encoded.add(Codec.longs().encode(size));
        }
        return new Packet.Append(SESSION, opened, first, false, TYPE.id(), encoded);
    }

    /** Returns the outcomes in sequence order. Fails on any other response. */
    private static List<byte[]> outcomes(List<Packet> responses) {
        List<byte[]> outcomes = new ArrayList<>();
        for (Packet response : responses) {
            Packet.CommandResults results = (Packet.CommandResults) response;
            assertThat(results.session()).isEqualTo(SESSION);
            assertThat(results.firstSequence()).isEqualTo(outcomes.size() + 1);
            outcomes.addAll(results.outcomes());
        }
        return outcomes;
    }

    @Test
    void retryGetsTheSameResultsFromAnyMember() {
        Packet.Append append = commands(open(), 1, 2L, 0L, 1L);
        byte[][] expected = {{0, 1, 1}, {0}, {0, 3}};
        assertThat(outcomes(exchange(follower(), append))).containsExactly(expected);
        assertThat(outcomes(exchange(follower(), append))).containsExactly(expected);
        assertThat(outcomes(exchange(cluster.leader(), append))).containsExactly(expected);
    }

    @Test
    void largeResultsAreSentSeparatelyAndTheOldestIsEvicted() {
        Packet.Append append = commands(open(), 1, 400_000L, 400_000L, 400_000L);
        List<Packet> responses = exchange(follower(), append);
        assertThat(responses).hasSize(3);
        assertThat(outcomes(responses))
                .allSatisfy(outcome -> assertThat(outcome).hasSize(400_001));
        List<byte[]> again = outcomes(exchange(follower(), append));
        assertThat(again.stream().map(outcome -> outcome.length)).containsExactly(0, 400_001, 400_001);
    }

    @Test
    void resultsWaitForAFullSendQueue() {
        SimulatedCluster slow = SimulatedCluster.of(
                1,
                1,
                Raft.options().segmentBytes(256 << 10).machine(TYPE, Filler::new),
                MemoryOptions.defaults().withSendQueueBytes(4 << 20).withDelays(100_000_000, 100_000_000));
        List<ThreadlessClient> clients = new ArrayList<>();
        slow.machine()
                .startClient((loop, transport) -> clients.add(new ThreadlessClient(
                        loop,
                        transport,
                        new SeededRandom(1),
                        List.of(slow.leader().address()))));
        List<CompletableFuture<Integer>> results = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            results.add(clients.get(0).submit(TYPE, 1_500_000L).thenApply(bytes -> (int) bytes[bytes.length - 1]));
        }

        assertThat(results.stream().map(slow::await).toList())
                .isEqualTo(IntStream.rangeClosed(1, 20).boxed().toList());
    }

    @Test
    void aClientWithABacklogOfResultsGetsNoCommandAdmitted() {
        Packet.Append large = commands(open(), 1, 3_000_000L, 3_000_000L);
        SimulatedMachine own = cluster.machine();
        SimulatedMachine member = cluster.leader();
        cluster.network().delays(member.host(), own.host(), 200_000_000, 200_000_000);
        Requester requester = Requester.sendFrom(own, member, large);
        cluster.runFor(300);

        requester.send(commands(large.opened(), 3, 1L));
        cluster.runFor(2_000);

        assertThat(withWholeResults(requester.responses()))
                .extracting(response -> response instanceof Packet.AppendRefused refused
                        ? refused.refusal().code() + " " + refused.firstSequence()
                        : "result " + ((Packet.CommandResults) response).firstSequence())
                .containsExactlyInAnyOrder("result 1", "BUSY 3", "result 2");
    }

    @Test
    void aHaltIsTheOutcomeOfEachCommandFromTheFailedOneOn() {
        long opened = open();
        List<byte[]> outcomes = outcomes(exchange(follower(), commands(opened, 1, 1L, FAILS, 1L)));
        assertThat(outcomes).hasSize(3).first().isEqualTo(new byte[] {0, 1});
        assertThat(outcomes.subList(1, 3))
                .allSatisfy(outcome -> assertThat(CommandOutcome.haltIn(outcome))
                        .hasMessageContainingAll("machine filler", "It can't."));
    }

    @Test
    void followerServesQueriesAtEveryFreshness() {
        assertThat(outcomes(exchange(follower(), commands(open(), 1, 0L)))).hasSize(1);
        for (Packet.Query.Freshness freshness : Packet.Query.Freshness.values()) {
            Packet.Query query =
                    new Packet.Query(21, TYPE.id(), freshness, Codec.longs().encode(2L));
            assertThat(exchange(follower(), query))
                    .singleElement()
                    .isInstanceOfSatisfying(Packet.QueryReply.class, reply -> {
                        assertThat(reply.requestId()).isEqualTo(21);
                        assertThat(reply.result()).containsExactly(1, 1);
                    });
        }
    }

    @Test
    void queryForAnUnknownStateMachineOrTooLargeAResultIsRejected() {
        List<Packet.Query> queries = List.of(
                new Packet.Query(
                        21,
                        TYPE.id() + 1,
                        Packet.Query.Freshness.LOCAL,
                        Codec.longs().encode(2L)),
                new Packet.Query(
                        21,
                        TYPE.id(),
                        Packet.Query.Freshness.LOCAL,
                        Codec.longs().encode(6L << 20))); // too large
        for (Packet.Query query : queries) {
            assertThat(exchange(follower(), query))
                    .singleElement()
                    .isInstanceOfSatisfying(
                            Packet.Refused.class,
                            refused -> assertThat(refused.refusal().code()).isEqualTo(Packet.Refusal.Code.INVALID));
        }
    }
}
