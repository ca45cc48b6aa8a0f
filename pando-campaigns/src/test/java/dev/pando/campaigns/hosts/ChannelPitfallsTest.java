package dev.pando.campaigns.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.RaftException;
import dev.pando.core.message.Message;
import dev.pando.runtime.env.HostBudgets;
import dev.pando.transport.MuxMessage;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What can go wrong when many groups share one connection per pair of hosts. */
@Tag("extended")
final class ChannelPitfallsTest {
    private static final long MILLI = 1_000_000;

    private final HostScenario s = HostScenario.of(3, 1);
    private final SimulatedHost a = s.host(0);
    private final SimulatedHost b = s.host(1);
    private final SimulatedHost c = s.host(2);

    @Test
    void aMessageNeitherCreatesAReplicaNorReachesAnotherGroup() {
        s.start(a, "g");

        assertThat(s.failureOf(b.runtime().join("missing", List.of(a.address()))))
                .isInstanceOf(RaftException.class);

        assertThat(a.runtime().groups())
                .singleElement()
                .satisfies(only -> assertThat(only.name()).isEqualTo("g"));
        assertThat(b.runtime().groups()).isEmpty();
        assertThat(s.group("g").configuration().servers()).hasSize(1);
    }

    @Test
    void latePacketsForAStoppedReplicaDisturbNeitherItsSuccessorNorAnotherGroup() {
        s.grow("idle");
        s.grow("g");
        s.world().network().delays(a.machine().host(), b.machine().host(), 150 * MILLI, 150 * MILLI);
        s.world().network().delays(b.machine().host(), a.machine().host(), 150 * MILLI, 150 * MILLI);
        s.awaitSilence();
        long idleSteps = s.steps("idle");

        List<String> texts = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            texts.add("entry " + i);
            s.append(c, "g", "entry " + i);
            s.await(a.runtime().stop("g")); // before the responses from b arrive
            s.await(a.runtime().resume("g"));
            s.runFor(3_000);
        }

        assertThat(s.read(a, "g")).isEqualTo(texts);
        assertThat(s.steps("idle")).as("a lost connection would wake it").isEqualTo(idleSteps);
    }

    @Test
    void aReturningHostIsNotFloodedByCatchUp() {
        List<String> groups = IntStream.range(0, HostBudgets.MAX_CATCH_UP_REQUESTS + 8)
                .mapToObj(number -> "g" + number)
                .toList();
        groups.forEach(s::grow);
        s.awaitSilence(); // an acknowledgement that is still in flight would later free a permit
        s.cutOff(c);
        s.runFor(3_000);
        groups.stream().map(group -> s.appendAsync(a, group, "missed")).toList().forEach(s::await);
        s.runUntil(
                () -> groups.stream()
                        .allMatch(group -> HostScenario.member(a, group).isQuiescent()),
                10_000,
                "the leaders to drop their caches");
        Set<Long> channels = new HashSet<>();
        s.onSent((toHost, packet) -> {
            if (toHost.equals(c.machine().host())
                    && packet instanceof Packet.Mux mux
                    && mux.message() instanceof MuxMessage.Data data
                    && data.packet() instanceof Packet.Raft raft
                    && raft.message() instanceof Message.AppendRequest request
                    && !request.entries().isEmpty()) {
                channels.add(data.channel());
            }
        });

        s.heal();
        s.runUntil(() -> !channels.isEmpty(), 10_000, "the first entries to be sent");
        c.machine().stallLogFor(2_000 * MILLI);
        s.runFor(1_900);

        assertThat(channels).hasSize(HostBudgets.MAX_CATCH_UP_REQUESTS);
        s.awaitSilence();
        assertThat(groups).allSatisfy(group -> assertThat(s.read(c, group)).containsExactly("missed"));
    }
}
