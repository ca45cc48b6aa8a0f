package dev.pando.host.mux;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.host.mux.MuxWorld.End;
import dev.pando.host.mux.MuxWorld.Node;
import dev.pando.host.mux.MuxWorld.Pair;
import dev.pando.internal.channel.Channel;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.MuxMessage;
import dev.pando.transport.MuxMessage.Chunk;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.spi.WireFormat;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client that breaks the rules of a link loses that link, and the host serves the others. */
@Tag("extended")
final class HostileLinkTest {
    private static final ByteBuffer FULL_CHUNK = ByteBuffer.allocate(MuxMessage.CHUNK_BYTES);
    private static final ByteBuffer HELLO = ByteBuffer.wrap(WireFormat.encodeHello(Hello.client(MuxWorld.CLUSTER)));

    private final MuxWorld world = new MuxWorld(1);
    private final Node host = world.host("host", 1);
    private final List<End> accepted = host.serve("g");
    private final Pair innocent = world.pair(world.client("client"), host, "other");
    private final Transport raw = world.network.transport("raw");

    /** Opens a link with channel 1 on it. */
    private End link() {
        End link = MuxWorld.connect(raw, "host:1", new LinkHandshake(null, 0).hello());
        world.runUntil(() -> link.isOpen);
        link.send(new MuxMessage.Open(1, "g", HELLO));
        world.runMs(5);
        return link;
    }

    private void assertViolation(String expected, Consumer<End> violation) {
        End link = link();
        End channel = accepted.get(accepted.size() - 1);
        violation.accept(link);
        world.runUntil(() -> link.reason != null);
        assertThat(channel.reason.kind()).isEqualTo(CloseReason.Kind.PROTOCOL);
        assertThat(channel.reason.detail()).contains(expected);
        assertThat(innocent.near().isOpen).isTrue();
    }

    private void assertViolation(String expected, MuxMessage... messages) {
        assertViolation(expected, link -> List.of(messages).forEach(link::send));
    }

    @Test
    void invalidControlMessagesCloseTheLink() {
        assertViolation("belongs to no channel", link -> link.send(new Packet.Leave(1)));
        assertViolation("Only a host announces", new MuxMessage.Announce("a:1"));
        assertViolation("channel number 1", new MuxMessage.Open(1, "g", HELLO));
        assertViolation("channel number 4", new MuxMessage.Open(4, "g", HELLO));
        assertViolation("may not use", new MuxMessage.Open(Long.MAX_VALUE, "g", HELLO));
        assertViolation("name of channel 3", new MuxMessage.Open(3, "../g", HELLO));
        assertViolation("the limit is 4096", new MuxMessage.Open(3, "g", FULL_CHUNK));
        assertViolation("truncated", new MuxMessage.Open(3, "g", ByteBuffer.allocate(3)));
        assertViolation("awaits no response", new MuxMessage.OpenResponse(1, HELLO));
        assertViolation("more credit than", new MuxMessage.Credit(1, 1));
        assertViolation("was acknowledged", new MuxMessage.Ack(1));
    }

    @Test
    void invalidChunksCloseTheLink() {
        Chunk first = new Chunk(1, 65_537, FULL_CHUNK);
        assertViolation("declares 2147483647", new Chunk(1, Integer.MAX_VALUE, FULL_CHUNK));
        assertViolation("declares 0", new Chunk(1, 0, ByteBuffer.allocate(0)));
        assertViolation("does not continue", new Chunk(1, 1 << 20, ByteBuffer.allocate(1)));
        assertViolation("does not continue", first, first);
        assertViolation("does not continue", first, new Chunk(1, 1 << 20, ByteBuffer.allocate(1)));
        assertViolation("interrupts", first, new MuxMessage.Data(1, 0, new Packet.Leave(1), 0));
        assertViolation("Unknown frame type 0", first, new Chunk(1, 65_537, ByteBuffer.allocate(1)));
        assertViolation("unfinished", link -> {
            for (int channel = 3; channel <= 7; channel += 2) {
                link.send(new MuxMessage.Open(channel, "g", HELLO));
                link.send(new Chunk(channel, 8 << 20, FULL_CHUNK));
            }
        });
    }

    @Test
    void linkMessageNestedInChunksClosesTheLink() {
        byte[] inner = WireFormat.encodePacket(0, new Packet.Mux(new Chunk(1, 1, FULL_CHUNK)), MuxWorld.WELCOME);
        int rest = inner.length - MuxMessage.CHUNK_BYTES;
        assertViolation(
                "another link",
                new Chunk(1, inner.length, ByteBuffer.wrap(inner, 0, MuxMessage.CHUNK_BYTES)),
                new Chunk(1, inner.length, ByteBuffer.wrap(inner, MuxMessage.CHUNK_BYTES, rest)));
    }

    @Test
    void aChannelThatAnotherThreadIsClosingNoLongerCountsTowardsTheReassemblyLimit() throws Exception {
        End link = link();
        link.send(new MuxMessage.Open(3, "g", HELLO));
        link.send(new MuxMessage.Open(5, "g", HELLO));
        link.send(new Chunk(1, 8 << 20, FULL_CHUNK));
        link.send(new Chunk(3, 8 << 20, FULL_CHUNK));
        world.runMs(20);
        Channel closing = accepted.get(0).channel();
        Thread closer = new Thread(closing::close);
        Object transport = field(closing, "transport");
        synchronized (transport) { // holds the closer after it has ended the channel, and before it leaves the link
            closer.start();
            while (((LinkChannel) closing).isOpen()) {
                Thread.onSpinWait();
            }
            link.send(new MuxMessage.Close(1));
            link.send(new Chunk(5, 8 << 20, FULL_CHUNK));
            world.runMs(20);
        }
        closer.join();
        assertThat(accepted.get(2).reason).isNull();
    }

    @Test
    void closedChannelsDoNotPileUpBehindAWindowThatIsNeverAcknowledged() throws Exception {
        End link = link();
        for (int i = 0; i < 10; i++) {
            accepted.get(0).send(MuxWorld.payload(60_000));
        }
        for (int i = 1; i <= 100; i++) {
            link.send(new MuxMessage.Open(1 + 2L * i, "g", HELLO));
            world.runMs(10);
            accepted.get(i).send(MuxWorld.payload(1));
            link.send(new MuxMessage.Close(1 + 2L * i));
        }
        world.runMs(10);
        LinkChannel.Binding open = (LinkChannel.Binding) field(accepted.get(0).channel(), "binding");
        assertThat((Collection<?>) field(open.link().outbox(), "ready")).hasSizeBetween(1, 2);
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    @Test
    void sendingWithoutCreditClosesTheLink() {
        assertViolation("has no credit", link -> {
            accepted.get(0).isFull = true;
            for (int i = 0; i < 71; i++) {
                link.send(new MuxMessage.Data(1, 0, MuxWorld.payload(60_000), 0));
            }
        });
    }

    @Test
    void channelsPastTheLimitAreRejected() throws Exception {
        End link = link();
        for (int i = 1; i <= Link.MAX_CLIENT_CHANNELS; i++) {
            link.send(new MuxMessage.Open(1 + 2L * i, "g", HELLO));
        }
        world.runMs(10);
        assertThat(accepted).hasSize(Link.MAX_CLIENT_CHANNELS);
        Packet.Mux last = (Packet.Mux) link.packets.get(link.packets.size() - 1);
        ByteBuffer encoded = ((MuxMessage.OpenResponse) last.message()).verdict();
        byte[] verdict = new byte[encoded.remaining()];
        encoded.get(verdict);
        assertThat(WireFormat.decodeVerdict(verdict, MuxWorld.MEMBER_HELLO))
                .isEqualTo(new Verdict.Refusal(
                        Verdict.Code.BUSY, "The connection has reached its limit of 32768 channels. Close some."));
    }
}
