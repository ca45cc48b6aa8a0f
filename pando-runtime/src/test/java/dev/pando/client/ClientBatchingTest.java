package dev.pando.client;

import static dev.pando.client.ClientWorld.numbered;
import static dev.pando.client.ClientWorld.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Appended;
import dev.pando.client.append.ClientPayload;
import dev.pando.transport.Packet;
import dev.pando.transport.testing.MemoryOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a client sends its appends, and in which packets. */
final class ClientBatchingTest {
    private static final long ONE_WAY_NANOS = 100_000;

    private final ClientWorld world =
            new ClientWorld(1, MemoryOptions.defaults().withDelays(ONE_WAY_NANOS, ONE_WAY_NANOS));
    private final ClientEngine client = world.connected(world.a);

    @BeforeEach
    void openTheSession() {
        world.await(world.append(client, "opens the session"));
        world.pass(seconds(1) / 100);
    }

    /** Appends like a blocking caller that appends again the moment its future completes. */
    private void appendInTurn(int count, List<Long> completionNanos) {
        ClientPayload append = ClientPayload.blocking(new byte[1]);
        world.limiter.forceAcquire(1);
        CompletableFuture<?> unused = append.result().thenRun(() -> {
            completionNanos.add(world.scheduler.nowNanos());
            if (count > 1) {
                appendInTurn(count - 1, completionNanos);
            }
        });
        client.submit(append);
    }

    private List<Integer> packetSizes() {
        return world.a.receivedPackets(Packet.Append.class).stream()
                .skip(1)
                .map(packet -> packet.payloads().size())
                .toList();
    }

    @Test
    void eachAppendOfALoneCallerTakesOneRoundTrip() {
        long start = world.scheduler.nowNanos();
        List<Long> completions = new ArrayList<>();

        appendInTurn(3, completions);
        world.until("all complete", () -> completions.size() == 3);

        assertThat(completions)
                .containsExactly(start + 2 * ONE_WAY_NANOS, start + 4 * ONE_WAY_NANOS, start + 6 * ONE_WAY_NANOS);
    }

    @Test
    void appendsMadeWhileOneIsInFlightShareAPacket() {
        CompletableFuture<Appended> last = world.append(client, "first");
        for (String text : numbered(0, 5)) {
            world.pass(ONE_WAY_NANOS / 10);
            last = world.append(client, text);
        }
        world.await(last);

        assertThat(packetSizes()).containsExactly(1, 5);
        assertThat(world.cluster.texts()).endsWith("first", "line 0", "line 1", "line 2", "line 3", "line 4");
    }

    @Test
    void closingSendsTheAppendsThatWaitForABatch() {
        world.append(client, "in flight");
        world.pass(ONE_WAY_NANOS / 10);
        CompletableFuture<Appended> batched = world.append(client, "batched");

        world.await(client.close(null));

        assertThat(batched).isCompleted();
        assertThat(world.cluster.texts()).containsExactly("opens the session", "in flight", "batched");
    }
}
