package dev.pando.host.mux;

import dev.pando.internal.LongMap;
import dev.pando.internal.channel.ClientShare;
import dev.pando.internal.limit.HeapLimit;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.MuxMessage;
import dev.pando.transport.Principal;
import dev.pando.transport.spi.WireFormat;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An open connection to a host or from a client, and the channels on it. Thread-safe.
 *
 * <p>A channel's number is never reused, so a late frame of a closed channel cannot reach a newer one.
 */
final class Link {
    static final int MAX_HOST_CHANNELS = 1 << 18;
    static final int MAX_CLIENT_CHANNELS = ClientShare.MAX_CHANNELS;

    /** How much the channels of a link to a host may queue together. */
    static final long MAX_HOST_QUEUED_BYTES = HeapLimit.LINK_QUEUE.bytes();

    /** The estimated heap of an idle channel and its handler. */
    private static final int CHANNEL_BYTES = 512;

    private static final Principal UNNAMED_HOST = new Principal("host", "", true);

    private final Links links;
    private final Connection connection;

    /** Null if the peer is a client. */
    private final @Nullable HostProcess peer;

    private final ClientMemory.@Nullable Account account;
    private final ClientBudgets.Tally heldByReplicas = new ClientBudgets.Tally();
    private final LongConsumer memory;
    private final Outbox outbox;
    private final Inbox inbox;
    private final FlushBatcher flushes;
    private final HostSilence silence;
    private final LinkMonitor monitor;

    /** The peer's advertised address; null until it has arrived. */
    private volatile @Nullable String announced;

    // Guarded by this object.
    private final LongMap<LinkChannel> channels = new LongMap<>();
    private long nextNumber;
    private boolean wasUsed;
    private boolean isEnded;

    Link(
            MuxContext context,
            Links links,
            Connection connection,
            @Nullable HostProcess peer,
            boolean isDialled,
            int electionTimeoutMs) {
        this.links = links;
        this.connection = connection;
        this.peer = peer;
        this.nextNumber = isDialled ? 1 : 2;
        this.account = peer == null ? links.clientMemory().open(this::lose) : null;
        this.memory = account != null ? account : bytes -> {};
        this.outbox = new Outbox(
                connection,
                context.loop(),
                peer == null ? Outbox.MAX_LANE_BYTES : MAX_HOST_QUEUED_BYTES,
                memory,
                () -> lose("The connection to " + remoteAddress() + " has closed, or its send queue is full."));
        AtomicLong excessBytes = peer == null ? links.clientMemory().excessBytes() : new AtomicLong();
        this.inbox = new Inbox(outbox, context.loop(), excessBytes, memory);
        this.flushes = new FlushBatcher(connection, context.loop());
        this.silence = new HostSilence(
                context.loop(), peer != null && context.handshake().isHost());
        this.monitor = new LinkMonitor(context, this, connection, electionTimeoutMs);
    }

    @Nullable HostProcess peer() {
        return peer;
    }

    /** A transport that names no principals has still admitted a host as a member. */
    Optional<Principal> principal() {
        Optional<Principal> proved = connection.principal();
        return proved.isEmpty() && peer != null ? Optional.of(UNNAMED_HOST) : proved;
    }

    Outbox outbox() {
        return outbox;
    }

    HostSilence silence() {
        return silence;
    }

    LinkMonitor monitor() {
        return monitor;
    }

    @Nullable String announced() {
        return announced;
    }

    void onAnnounced(String address) {
        announced = address;
    }

    String remoteAddress() {
        String address = announced;
        return address == null || address.isEmpty() ? connection.remoteAddress() : address;
    }

    /** Asks the peer to accept a channel. Returns false if the link has ended. */
    boolean open(LinkChannel channel) {
        ByteBuffer hello = ByteBuffer.wrap(WireFormat.encodeHello(channel.hello()));
        synchronized (this) { // the numbers must arrive in ascending order
            if (add(channel, nextNumber)) {
                outbox.send(new MuxMessage.Open(nextNumber, channel.group(), hello));
                nextNumber += 2;
            }
            return !isEnded;
        }
    }

    /** Returns false if the link or the channel has ended. */
    synchronized boolean add(LinkChannel channel, long number) {
        SendLane lane = new SendLane(number);
        if (isEnded || !channel.bind(new LinkChannel.Binding(this, number, lane, inbox.newLane(number)))) {
            return false;
        }
        channels.put(number, channel);
        outbox.add(lane);
        memory.accept(CHANNEL_BYTES);
        wasUsed = true;
        return true;
    }

    /** Returns null if the channel or the link has ended. Its late messages are ignored. */
    synchronized @Nullable LinkChannel channel(long number) {
        return isEnded ? null : channels.get(number);
    }

    ClientShare shareOf(GroupTransport replica) {
        return peer == null ? links.clientBudgets().shareOf(heldByReplicas, replica) : ClientShare.UNLIMITED;
    }

    int maxChannels() {
        return peer == null ? MAX_CLIENT_CHANNELS : MAX_HOST_CHANNELS;
    }

    synchronized boolean isFull() {
        return channels.size() >= maxChannels();
    }

    /** Removes a channel that has ended. */
    void release(LinkChannel.Binding binding) {
        synchronized (this) {
            if (channels.remove(binding.number()) != null) {
                memory.accept(-CHANNEL_BYTES);
            }
        }
        silence.unwatch(binding.number());
        outbox.close(binding.out());
    }

    /** Returns whether the link has had a channel since the previous call. */
    synchronized boolean takeWasUsed() {
        boolean result = wasUsed;
        wasUsed = channels.size() > 0;
        return result;
    }

    void flushFor(String group) {
        flushes.flush(group);
    }

    /** While heartbeats are overdue, whatever is arriving slowly delays every channel. */
    long transferProgress(LinkChannel.Binding binding) {
        boolean awaitsLink = binding.in().isInPacket() || !silence.hasHeartbeatWithin(2 * monitor.tickNanos());
        return binding.in().progress() + outbox.progress(binding.out(), connection.transferProgress(), awaitsLink);
    }

    synchronized boolean isEnded() {
        return isEnded;
    }

    void lose(String detail) {
        end(new CloseReason(CloseReason.Kind.LOST, detail));
    }

    /**
     * Ends the link and its channels. Idempotent. A channel that is still opening tries a new link first: this one may
     * have been replaced or stale, and a follower takes a failed attempt as a sign that its leader is down.
     */
    void end(CloseReason reason) {
        links.remove(this); // first, so that no channel finds a route to an ended link twice
        List<LinkChannel> ended;
        synchronized (this) {
            if (isEnded) {
                return;
            }
            isEnded = true;
            ended = channels.values().stream()
                    .sorted(Comparator.comparingLong(LinkChannel::number)) // the map's order is random
                    .toList();
        }
        outbox.end();
        if (account != null) {
            account.close();
        }
        connection.close();
        for (LinkChannel channel : ended) {
            if (reason.kind() == CloseReason.Kind.LOST && channel.unbindForRetry()) {
                links.open(channel);
            } else {
                channel.end(reason);
            }
        }
    }
}
