package dev.pando.host.mux;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.host.mux.MuxWorld.End;
import dev.pando.host.mux.MuxWorld.Node;
import dev.pando.internal.channel.ClientShare;
import dev.pando.internal.channel.ClientShare.Resource;
import dev.pando.transport.Transport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How a host's limits are divided among clients and groups. */
final class ClientShareTest {
    private final MuxWorld world = new MuxWorld(1);
    private final Node host = world.host("host", 1);
    private final Transport group = host.mux.channels("g");
    private final List<End> accepted = new ArrayList<>();

    @BeforeEach
    void listen() throws IOException {
        group.listen("", MuxWorld.acceptor(MuxWorld.WELCOME, accepted));
    }

    private ClientShare shareInGroup(Node from) {
        End near = from.connect("g", "host:1");
        world.runUntil(() -> near.isOpen);
        return ClientShare.of(accepted.get(accepted.size() - 1).connection);
    }

    private ClientShare shareIn(String name, Node from) {
        return ClientShare.of(world.pair(from, host, name).far().connection);
    }

    /** Takes all that the share admits, and returns the amount. */
    private static int fill(ClientShare share) {
        int taken = 0;
        for (; share.hasCapacity(Resource.EXPORTS); taken++) {
            share.add(Resource.EXPORTS, 1);
        }
        return taken;
    }

    @Test
    void oneClientGetsItsWholeLimitByUsingManyGroups() {
        Node client = world.client("client");

        assertThat(IntStream.range(0, 12).map(i -> fill(shareIn("g" + i, client))))
                .containsExactly(512, 256, 128, 64, 32, 16, 8, 4, 2, 1, 1, 0);
        assertThat(fill(shareInGroup(world.client("other")))).isEqualTo(512);
    }

    @Test
    void aGroupThatReturnsNothingLeavesHalfOfTheHostAndReturnsAllWhenItStops() {
        Node first = world.client("first");
        ClientShare late = shareInGroup(first);
        assertThat(fill(late)).isEqualTo(512);
        assertThat(IntStream.range(0, 4).map(i -> fill(shareInGroup(world.client("c" + i)))))
                .containsExactly(512, 512, 512, 0);
        assertThat(fill(shareIn("healthy", first))).isEqualTo(256);

        group.close();
        late.add(Resource.EXPORTS, -512);

        assertThat(fill(shareIn("next", first))).isEqualTo(384);
    }

    @Test
    void anotherHostIsNotLimited() {
        assertThat(shareInGroup(world.host("peer", 2))).isSameAs(ClientShare.UNLIMITED);
    }
}
