package dev.pando.jdbc.internal.client;

import dev.pando.core.membership.ClusterId;
import dev.pando.jdbc.internal.wire.Ending;
import dev.pando.jdbc.internal.wire.SessionChannel;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One connection to a member, which carries the sessions of a process. Thread-safe. */
final class MemberLink implements ConnectionHandler {
    /** The protocol level from which a member serves clients. */
    private static final int LEVEL = 7;

    final String address;

    private final Map<Long, SessionChannel> channels = new ConcurrentHashMap<>();

    /** Null until the member has accepted the handshake. */
    private volatile @Nullable Open open;

    /** Null until the link has ended. Set under this object's lock. */
    private volatile @Nullable CloseReason closeReason;

    /** Guarded by this. */
    private long latestSession;

    private record Open(Consumer<Packet.Sql> sender, ClusterId cluster) {}

    MemberLink(String address) {
        this.address = address;
    }

    /** Begins a session, as soon as the link is open. Its first write waits until the member has admitted it. */
    synchronized SessionChannel begin(SessionChannel.Waits waits) {
        latestSession++;
        SessionChannel channel = new SessionChannel(latestSession, this::send, waits);
        CloseReason reason = closeReason;
        if (reason != null) {
            channel.end(endingOf(reason));
            return channel;
        }
        channels.put(latestSession, channel);
        if (open != null) {
            channel.signal(Packet.Sql.Kind.OPEN, 0);
        }
        return channel;
    }

    /** Drops the later frames of a session. */
    synchronized void forget(SessionChannel channel) {
        channels.values().remove(channel);
    }

    private void send(Packet.Sql frame) {
        Open current = open;
        if (current != null) {
            current.sender.accept(frame);
        }
    }

    /** Returns the member's cluster, or an unknown one before the handshake. */
    ClusterId cluster() {
        Open current = open;
        return current == null ? ClusterId.UNKNOWN : current.cluster;
    }

    boolean hasEnded() {
        return closeReason != null;
    }

    /** Returns why the member has rejected the handshake; null if it has not. */
    Verdict.@Nullable Code rejection() {
        CloseReason reason = closeReason;
        return reason == null ? null : reason.refusal();
    }

    @Override
    public synchronized void opened(Connection connection, Verdict.Welcome welcome) {
        if (welcome.level() < LEVEL) {
            String detail = "The member serves no clients, because its protocol level is " + welcome.level()
                    + ". Upgrade it to Pando 0.8, and remove its option max-protocol-level.";
            closed(connection, CloseReason.refused(new Verdict.Refusal(Verdict.Code.LEVEL, detail)));
            connection.close();
            return;
        }
        open = new Open(SessionChannel.senderOn(connection), welcome.cluster());
        channels.values().forEach(channel -> channel.signal(Packet.Sql.Kind.OPEN, 0));
    }

    /** Ignores other packets, such as the status that a member pushes to its clients. */
    @Override
    public void received(Connection connection, long group, Packet packet) {
        if (packet instanceof Packet.Sql frame) {
            SessionChannel channel = channels.get(frame.session());
            if (channel != null) {
                channel.received(frame);
            }
        }
    }

    @Override
    public synchronized void closed(Connection connection, CloseReason reason) {
        if (closeReason == null) {
            closeReason = reason;
            channels.values().forEach(channel -> channel.end(endingOf(reason)));
        }
    }

    private static Ending endingOf(CloseReason reason) {
        Ending.Cause cause = switch (reason.refusal()) {
            case CLOSED -> Ending.Cause.UNAVAILABLE;
            case BUSY -> Ending.Cause.FULL;
            case CERTIFICATE, DENIED -> Ending.Cause.DENIED;
            case null, default -> Ending.Cause.LOST;
        };
        return new Ending(cause, reason.detail());
    }
}
