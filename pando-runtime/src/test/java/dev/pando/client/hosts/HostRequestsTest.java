package dev.pando.client.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.ClosedException;
import dev.pando.NoLeaderException;
import dev.pando.OutcomeUnknownException;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.runtime.ManualLoop;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.HostPacket;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Retries and timeouts, over scripted channels and on virtual time. */
final class HostRequestsTest {
    private static final HostPacket.Operate START =
            new HostPacket.Operate(7, HostPacket.Operation.START, "g", ClusterId.UNKNOWN, null, List.of());

    private final ManualLoop loop = new ManualLoop();
    private final List<Packet> sent = new ArrayList<>();
    private final List<ScriptedChannel> channels = new ArrayList<>();
    private final HostRequests requests = new HostRequests(new ScriptedTransport(), loop);

    private void pass(long seconds) {
        loop.runUntil(loop.nanoTime() + TimeUnit.SECONDS.toNanos(seconds));
    }

    /** Waits for the next attempt, and accepts it as this process of the host. */
    private ScriptedChannel accept(long incarnation) {
        pass(1);
        ScriptedChannel channel = channels.get(channels.size() - 1);
        channel.handler.opened(
                channel,
                new Verdict.Welcome(
                        2,
                        ClusterId.UNKNOWN,
                        new MemberId(1, 1),
                        1,
                        incarnation,
                        0,
                        0,
                        Descent.NONE,
                        1,
                        Optional.empty()));
        pass(0);
        return channel;
    }

    @Test
    void anOperationWhoseResponseIsLostIsRetriedWithTheSameIdAndHasNoTimeout() {
        CompletableFuture<HostPacket.Operated> result = requests.operate("h:1", START);
        accept(1).lose();
        ScriptedChannel second = accept(1);
        pass(3_600);
        second.handler.received(second, 0, HostPacket.Operated.DONE);
        pass(0);

        assertThat(sent).containsExactly(START, START);
        assertThat(result).isCompletedWithValue(HostPacket.Operated.DONE);
    }

    @Test
    void fleetChangeWhoseResponseIsLostIsNotSentAgain() {
        CompletableFuture<?> change = requests.call("h:1", new Request.Keep(1));
        pass(0);
        ScriptedChannel channel = channels.get(0);
        channel.handler.opened(
                channel,
                new Verdict.Welcome(
                        2,
                        HostPacket.SUPPORTS_FLEETS,
                        new MemberId(1, 1),
                        1,
                        1,
                        0,
                        0,
                        Descent.NONE,
                        1,
                        Optional.empty()));
        channel.lose();
        pass(10);

        assertThat(channels).hasSize(1);
        assertThatThrownBy(() -> change.getNow(null)).hasCauseInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void anOperationIsNotRetriedOnAHostThatHasRestarted() {
        CompletableFuture<?> result = requests.operate("h:1", START);
        accept(1).lose();
        accept(2);

        assertThat(sent).containsExactly(START);
        assertThatThrownBy(() -> result.getNow(null)).hasCauseInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void aHostThatDoesNotRespondTimesOutAndClosingFailsWhatIsPending() {
        CompletableFuture<?> unanswered = requests.locate("h:1", "g");
        accept(1);
        pass(5);
        CompletableFuture<?> pending = requests.run(CompletableFuture::new);
        requests.close("The client is closed.");

        assertThatThrownBy(() -> unanswered.getNow(null)).hasCauseInstanceOf(NoLeaderException.class);
        assertThatThrownBy(() -> pending.getNow(null)).hasCauseInstanceOf(ClosedException.class);
    }

    @Test
    void timeoutFollowsTheElectionTimeoutThatAHostStated() {
        CompletableFuture<?> sentRequest = requests.locate("h:1", "g");
        pass(0);
        ScriptedChannel channel = channels.get(0);
        channel.handler.opened(
                channel,
                new Verdict.Welcome(
                        2, ClusterId.UNKNOWN, new MemberId(1, 1), 1, 1, 0, 20_000, Descent.NONE, 1, Optional.empty()));
        CompletableFuture<?> withoutChannel = requests.locate("h:1", "g");

        pass(39);
        assertThat(List.of(sentRequest, withoutChannel)).noneMatch(CompletableFuture::isDone);
        pass(2);
        assertThat(List.of(sentRequest, withoutChannel)).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    private final class ScriptedTransport implements Transport {
        @Override
        public Listening listen(String address, Acceptor acceptor) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Connection connect(String address, Hello hello, ConnectionHandler handler) {
            channels.add(new ScriptedChannel(handler));
            return channels.get(channels.size() - 1);
        }

        @Override
        public void close() {}
    }

    private final class ScriptedChannel implements Connection {
        final ConnectionHandler handler;

        ScriptedChannel(ConnectionHandler handler) {
            this.handler = handler;
        }

        void lose() {
            handler.closed(this, new CloseReason(CloseReason.Kind.LOST, "reset"));
        }

        @Override
        public boolean send(long group, Packet packet) {
            return sent.add(packet);
        }

        @Override
        public long queuedBytes() {
            return 0;
        }

        @Override
        public String remoteAddress() {
            return "h:1";
        }

        @Override
        public void close() {
            handler.closed(this, new CloseReason(CloseReason.Kind.CLOSED_HERE, "closed"));
        }
    }
}
