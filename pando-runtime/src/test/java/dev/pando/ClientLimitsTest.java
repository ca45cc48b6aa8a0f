package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.host.mux.Multiplexer;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.loop.ThreadEventLoop;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What one client can make a host hold by using many channels of its link. */
@Tag("real-clock")
@Tag("slow")
final class ClientLimitsTest {
    private final CompletableFuture<Void> isHung = new CompletableFuture<>();
    private final CompletableFuture<Void> unblock = new CompletableFuture<>();
    private final MachineType<String, Long> type = new MachineType<>("words", new HangingCodec(), Codec.longs());
    private final Host host = TestOptions.realClock()
            .ephemeral()
            .host(
                    "127.0.0.1:0",
                    group -> Raft.options().machine(type, () -> new WordCount() {
                        @Override
                        public Long apply(CommandContext context, String word) {
                            hangIf(word.equals("in apply"));
                            return super.apply(context, word);
                        }
                    }));
    private final Member busy = host.start("busy");
    private final EventLoop loop = new ThreadEventLoop("limits-test", Thread::new, failure -> {});
    private final Transport network = new TcpTransport(TcpOptions.builder().build());
    private final Multiplexer mux = Multiplexer.forClient(network, () -> loop);

    @BeforeEach
    void startAnotherGroup() {
        host.start("other").machine(type).submit("word");
        busy.machine(type).submit("word");
    }

    @AfterEach
    void close() {
        unblock.complete(null);
        mux.close();
        network.close();
        loop.close();
        host.close();
    }

    @Test
    void closedChannelsDoNotPileUpBehindAHungGroup() {
        hang("in decode");
        int accepted = 0;
        for (int round = 0; round < 34; round++) {
            for (End end : open("busy", 1_000)) {
                accepted += end.isAccepted.join() ? 1 : 0;
                end.connection.close();
            }
        }

        assertThat(accepted).isEqualTo(32_768);
        assertThat(open("other", 1).get(0).isAccepted.join()).isTrue();
        unblock.complete(null);
        busy.machine(type).submit("word");
        assertThat(open("busy", 1).get(0).isAccepted.join()).isTrue();
    }

    @Test
    void unansweredQueriesCountAcrossChannelsEvenIfThoseAreClosed() {
        hang("in apply");
        LongFunction<Packet> query =
                id -> new Packet.Query(id, type.id(), Packet.Query.Freshness.LOCAL, new byte[1 << 19]);

        assertThat(admitted("busy", 40, 1, query)).isEqualTo(32);
        assertThat(admitted("busy", 1, 1, query)).isZero();
        assertThat(admitted("other", 1, 1, query)).isEqualTo(1);
        unblock.complete(null);
        busy.machine(type).submit("word");
        busy.machine(type).submit("word");
        assertThat(admitted("busy", 1, 1, query)).isEqualTo(1);
    }

    @Test
    void tailsCountAcrossChannels() {
        LongFunction<Packet> tail = id -> new Packet.Tail(id, 1, true, 0);

        assertThat(admitted("busy", 260, 64, tail)).isEqualTo(16_384);
        assertThat(admitted("busy", 1, 64, tail)).isEqualTo(64);
    }

    @Test
    void exportsCountAcrossChannels() {
        LongFunction<Packet> export = id -> new Packet.ExportOpen(id, true);

        assertThat(admitted("busy", 520, 1, export)).isEqualTo(512);
        assertThat(admitted("busy", 1, 1, export)).isEqualTo(1);
    }

    /** Sends requests on new channels, and then closes those. Returns how many were not rejected as busy. */
    private long admitted(String group, int channels, int requestsEach, LongFunction<Packet> request) {
        List<End> ends = open(group, channels);
        for (End end : ends) {
            assertThat(end.isAccepted.join()).isTrue();
            for (long id = 1; id <= requestsEach; id++) {
                assertThat(end.connection.send(0, request.apply(id))).isTrue();
            }
            end.connection.send(0, new Packet.Status(0, true));
        }
        long rejected =
                ends.stream().mapToLong(end -> end.rejectedBeforeStatus.join()).sum();
        ends.forEach(end -> end.connection.close());
        return (long) channels * requestsEach - rejected;
    }

    private List<End> open(String group, int count) {
        Transport channels = mux.channels(group);
        List<End> ends = Stream.generate(End::new).limit(count).toList();
        ends.forEach(end -> end.connection = channels.connect(host.address(), Hello.client(ClusterId.UNKNOWN), end));
        return ends;
    }

    private void hang(String where) {
        CompletableFuture<?> unused =
                CompletableFuture.runAsync(() -> busy.machine(type).submit(where));
        isHung.join();
    }

    private void hangIf(boolean condition) {
        if (condition) {
            isHung.complete(null);
            unblock.join();
        }
    }

    private final class HangingCodec implements Codec<String> {
        @Override
        public byte[] encode(String word) {
            return Codec.strings().encode(word);
        }

        @Override
        public String decode(byte[] bytes) {
            String word = Codec.strings().decode(bytes);
            hangIf(word.equals("in decode"));
            return word;
        }
    }

    private static final class End implements ConnectionHandler {
        final CompletableFuture<Boolean> isAccepted = new CompletableFuture<>();
        final CompletableFuture<Long> rejectedBeforeStatus = new CompletableFuture<>();
        Connection connection;
        private long rejected;

        @Override
        public void opened(Connection opened, Verdict.Welcome welcome) {
            isAccepted.complete(true);
        }

        @Override
        public void received(Connection from, long group, Packet packet) {
            if (packet instanceof Packet.Refused refused && refused.refusal().code() == Packet.Refusal.Code.BUSY) {
                rejected++;
            } else if (packet instanceof Packet.StatusReply) {
                rejectedBeforeStatus.complete(rejected);
            }
        }

        @Override
        public void closed(Connection closed, CloseReason reason) {
            if (reason.refusal() == Verdict.Code.BUSY) {
                isAccepted.complete(false);
            }
            isAccepted.completeExceptionally(new AssertionError(reason));
            rejectedBeforeStatus.completeExceptionally(new AssertionError(reason));
        }
    }
}
