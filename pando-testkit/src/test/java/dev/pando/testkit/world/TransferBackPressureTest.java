package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.transport.Packet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** During a leadership transfer the leader queues at most 16 MiB of appends, and tells senders to retry the rest. */
final class TransferBackPressureTest {
    private static final long SESSION = 77;

    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);
    private final SimulatedMachine leader = cluster.leader();
    private final SimulatedMachine target = cluster.othersThan(leader).get(0);

    private long openSession() {
        Requester requester =
                Requester.sendFrom(cluster.machine(), leader, new Packet.OpenSession(1, SESSION, null, 60_000, false));
        cluster.runUntil(() -> !requester.responses().isEmpty(), 10_000, "the session is open");
        return ((Packet.SessionOpened) requester.responses().get(0)).index();
    }

    @Test
    void theFirstAppendBeyondTheLimitIsRejectedAsBusy() {
        long opened = openSession();
        cluster.cutOff(leader, List.of(target)); // keeps the transfer in flight
        CompletableFuture<Void> transfer = SimulatedCluster.member(leader)
                .transferLeadershipAsync(SimulatedCluster.member(target).self().id());
        cluster.runFor(5);
        List<byte[]> payload = List.of(new byte[1_000_000]);

        List<Requester> senders = LongStream.rangeClosed(1, 17)
                .mapToObj(sequence -> {
                    Packet append = new Packet.Append(SESSION, opened, sequence, false, 0, payload);
                    Requester sender = Requester.sendFrom(cluster.machine(), leader, append);
                    cluster.runFor(20);
                    return sender;
                })
                .toList();

        assertThat(transfer).isNotDone();
        assertThat(senders.subList(0, 16)).flatMap(Requester::responses).isEmpty();
        assertThat(senders.get(16).responses())
                .singleElement()
                .isInstanceOfSatisfying(
                        Packet.AppendRefused.class,
                        rejected -> assertThat(rejected.refusal().code()).isEqualTo(Packet.Refusal.Code.BUSY));
    }
}
