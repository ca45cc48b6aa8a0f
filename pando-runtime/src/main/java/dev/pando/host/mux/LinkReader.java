package dev.pando.host.mux;

import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.channel.ClientShare;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.MuxMessage;
import dev.pando.transport.Packet;
import dev.pando.transport.Principal;
import dev.pando.transport.Verdict;
import dev.pando.transport.spi.WireFormat;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates and dispatches the messages of one link. A violation of the protocol ends the link. Called by the network
 * transport's threads, one at a time, and never blocks them.
 */
final class LinkReader implements ConnectionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(LinkReader.class);

    private final MuxContext context;
    private final Links links;
    private final Link link;

    /** The channels whose handlers have gathered packets since the last flush. */
    private final List<LinkChannel> unflushed = new ArrayList<>();

    /** The lowest number that the peer may give its next channel. */
    private long nextPeerNumber;

    LinkReader(MuxContext context, Links links, Link link, boolean isDialled) {
        this.context = context;
        this.links = links;
        this.link = link;
        this.nextPeerNumber = isDialled ? 2 : 1;
    }

    @Override
    public void opened(Connection connection, Verdict.Welcome welcome) {
        // The link exists only once its connection is open.
    }

    @Override
    public void received(Connection connection, long group, Packet packet) {
        gather(connection, group, packet);
        flush();
    }

    @Override
    public void gather(Connection connection, long group, Packet packet) {
        link.monitor().onReceived();
        try {
            if (!(packet instanceof Packet.Mux mux)) {
                throw new ProtocolException(
                        "A packet of type " + packet.getClass().getSimpleName() + " belongs to no channel.");
            }
            dispatch(mux.message());
        } catch (ProtocolException e) {
            String detail = "Data from " + link.remoteAddress() + " violates the protocol. " + e.getMessage();
            if (link.peer() != null) { // clients could flood the log
                LOG.warn("{} The connection was closed.", detail);
            }
            link.end(new CloseReason(CloseReason.Kind.PROTOCOL, detail));
        }
    }

    @Override
    public void flush() {
        for (int i = 0; i < unflushed.size(); i++) {
            unflushed.get(i).flushHandler();
        }
        unflushed.clear();
    }

    @Override
    public void closed(Connection connection, CloseReason reason) {
        unflushed.clear();
        link.end(reason);
    }

    private void dispatch(MuxMessage message) throws ProtocolException {
        if (message instanceof MuxMessage.Data data) {
            LinkChannel channel = openChannel(data.channel());
            if (channel != null) {
                deliver(channel, data.group(), data.packet(), data.bytes());
            }
        } else if (message instanceof MuxMessage.Chunk chunk) {
            onChunk(chunk);
        } else if (message instanceof MuxMessage.Mark mark) {
            link.outbox().send(new MuxMessage.Ack(mark.position()));
        } else if (message instanceof MuxMessage.Ack ack) {
            link.outbox().onAck(ack.position());
        } else if (message instanceof MuxMessage.Credit credit) {
            link.outbox().onCredit(credit.channel(), credit.bytes());
        } else if (message instanceof MuxMessage.Heartbeat heartbeat) {
            link.silence().onHeartbeat(heartbeat.isDiskStalled());
        } else if (message instanceof MuxMessage.Open open) {
            onOpen(open);
        } else if (message instanceof MuxMessage.OpenResponse response) {
            onResponse(response);
        } else if (message instanceof MuxMessage.Close close) {
            String detail = link.remoteAddress() + " closed the connection.";
            reset(close.channel(), new CloseReason(CloseReason.Kind.LOST, detail));
        } else {
            onAnnounce((MuxMessage.Announce) message);
        }
    }

    /** Returns null if the channel has ended. */
    private @Nullable LinkChannel openChannel(long number) throws ProtocolException {
        LinkChannel channel = link.channel(number);
        if (channel != null && channel.isOpening()) {
            throw new ProtocolException("A packet arrived on channel " + number + " before it was accepted.");
        }
        return channel;
    }

    private void onChunk(MuxMessage.Chunk chunk) throws ProtocolException {
        LinkChannel channel = openChannel(chunk.channel());
        byte[] content = channel == null ? null : channel.reassemble(chunk);
        if (channel != null && content != null) {
            WireFormat.Frame frame = WireFormat.decodePacket(content);
            deliver(channel, frame.group(), frame.packet(), content.length);
        }
    }

    private void deliver(LinkChannel channel, long group, Packet packet, int bytes) throws ProtocolException {
        if (packet instanceof Packet.Mux) {
            throw new ProtocolException("A channel must not carry another link.");
        }
        channel.deliver(group, packet, bytes);
        if (unflushed.isEmpty() || !unflushed.get(unflushed.size() - 1).equals(channel)) {
            unflushed.add(channel);
        }
    }

    private void reset(long number, CloseReason reason) {
        link.outbox().reset(number);
        LinkChannel channel = link.channel(number);
        if (channel != null) {
            channel.end(reason);
        }
    }

    private void onAnnounce(MuxMessage.Announce announce) throws ProtocolException {
        if (link.peer() == null || link.announced() != null) {
            throw new ProtocolException("Only a host announces an address, and only once.");
        }
        link.onAnnounced(announce.address());
        links.announced(link, announce.address());
    }

    private void onResponse(MuxMessage.OpenResponse response) throws ProtocolException {
        LinkChannel channel = link.channel(response.channel());
        if (channel == null) {
            return;
        }
        if (channel.isAccepted() || channel.isOpen()) {
            throw new ProtocolException("Channel " + response.channel() + " awaits no response.");
        }
        Verdict verdict = WireFormat.decodeVerdict(handshakeBytes(response.verdict()), channel.hello());
        if (verdict instanceof Verdict.Welcome welcome) {
            channel.opened(link, welcome);
        } else {
            links.rejected(link, channel.remoteAddress());
            reset(response.channel(), CloseReason.refused((Verdict.Refusal) verdict));
        }
    }

    private void onOpen(MuxMessage.Open open) throws ProtocolException {
        long number = open.channel();
        if (number < nextPeerNumber || (number - nextPeerNumber) % 2 != 0 || number > Long.MAX_VALUE - 2) {
            throw new ProtocolException("The peer may not use channel number " + number + ".");
        }
        nextPeerNumber = number + 2;
        if (!Multiplexer.isReserved(open.group()) && !GroupNames.isValid(open.group())) {
            throw new ProtocolException("The group name of channel " + number + " is not valid.");
        }
        Hello hello = WireFormat.decodeHello(handshakeBytes(open.hello()));
        GroupAcceptors.Registration target = context.acceptors().find(open.group());
        Verdict verdict = decide(open.group(), hello, target);
        if (target == null || !(verdict instanceof Verdict.Welcome welcome)) {
            respond(number, verdict);
            return;
        }
        LinkChannel channel = LinkChannel.accepting(target.transport(), link.remoteAddress(), welcome);
        if (!link.add(channel, number)) {
            return;
        }
        if (target.transport().add(channel)) {
            respond(number, welcome);
            channel.accept(target.acceptor(), hello);
        } else {
            respond(number, new Verdict.Refusal(Verdict.Code.CLOSED, "The replica is stopping. Retry shortly."));
            reset(number, LinkChannel.CLOSED_HERE);
        }
    }

    private Verdict decide(String group, Hello hello, GroupAcceptors.@Nullable Registration target) {
        if (link.peer() == null && hello.isOfMember()) { // the transport has authenticated only a client
            return new Verdict.Refusal(
                    Verdict.Code.CERTIFICATE, "A client's connection cannot carry a member's channel.");
        }
        if (link.peer() == null && !group.equals(Multiplexer.ADMIN)) {
            Principal client = link.principal().orElse(Principal.ANONYMOUS);
            Verdict.Refusal denial = context.acceptors().gate().check(group, client, link.remoteAddress());
            if (denial != null) {
                return denial;
            }
        }
        if (link.isFull()) {
            return new Verdict.Refusal(
                    Verdict.Code.BUSY,
                    "The connection has reached its limit of " + link.maxChannels() + " channels. Close some.");
        }
        if (target != null && !link.shareOf(target.transport()).hasCapacity(ClientShare.Resource.CHANNELS)) {
            return new Verdict.Refusal(
                    Verdict.Code.BUSY,
                    "Group '" + group + "' has too many channels that are open or still closing. Retry later.");
        }
        try {
            return target == null
                    ? context.acceptors().notListening(group)
                    : WireFormat.respond(hello, target.acceptor());
        } catch (RuntimeException e) {
            LOG.error("Group '{}' could not respond to a handshake from {}.", group, link.remoteAddress(), e);
            return new Verdict.Refusal(Verdict.Code.CLOSED, "The handshake failed. See the host's log.");
        }
    }

    private void respond(long number, Verdict verdict) {
        link.outbox().send(new MuxMessage.OpenResponse(number, ByteBuffer.wrap(WireFormat.encodeVerdict(verdict))));
    }

    private static byte[] handshakeBytes(ByteBuffer encoded) throws ProtocolException {
        if (encoded.remaining() > WireFormat.MAX_HANDSHAKE_BYTES) {
            throw new ProtocolException("A channel's handshake has " + encoded.remaining() + " bytes; the limit is "
                    + WireFormat.MAX_HANDSHAKE_BYTES + ".");
        }
        byte[] bytes = new byte[encoded.remaining()];
        encoded.duplicate().get(bytes);
        return bytes;
    }
}
