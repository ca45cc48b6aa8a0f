package dev.pando.host.mux;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.loop.ThreadEventLoop;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import dev.pando.transport.testing.RecordingAcceptor;
import dev.pando.transport.testing.RecordingHandler;
import dev.pando.transport.testing.RecordingHandler.Event;
import dev.pando.transport.testing.TestAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Channels over real sockets and threads. */
@Tag("real-clock")
@Tag("extended")
final class TcpChannelsTest {
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    static EventLoop loop() {
        return new ThreadEventLoop("mux", Thread::new, Throwable::printStackTrace);
    }

    static Multiplexer host(Transport network, long id) {
        return Multiplexer.forHost(
                network, TcpChannelsTest::loop, () -> 1, new MemberId(0, id), 10_000, () -> false, MuxWorld::unknown);
    }

    private <T extends AutoCloseable> T keep(T resource) {
        opened.push(resource);
        return resource;
    }

    private Transport tcp(TcpOptions.Builder options) {
        return keep(new TcpTransport(options.build()));
    }

    private static String listen(Multiplexer host) throws IOException {
        String address = "127.0.0.1:" + host.listen("127.0.0.1:0");
        host.advertise(address);
        return address;
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T element = queue.poll(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
        assertThat(element).as("the next event").isNotNull();
        return element;
    }

    private static Event outcome(Multiplexer from, String address, Hello hello) throws InterruptedException {
        RecordingHandler handler = new RecordingHandler();
        from.channels("g").connect(address, hello, handler);
        return next(handler.events());
    }

    private static CloseReason reason(Event event) {
        assertThat(event).isInstanceOf(Event.Closed.class);
        return ((Event.Closed) event).reason();
    }

    @Test
    void aClientCertificateOpensNoMembersChannel(@TempDir Path directory) throws Exception {
        TestAuthority authority = new TestAuthority("authority");
        TcpOptions.Builder member = TcpOptions.builder()
                .tls(authority.member().in(directory, "member", authority))
                .ownHost("127.0.0.1");
        Multiplexer host = keep(host(tcp(member), 1));
        String address = listen(host);
        RecordingAcceptor acceptor = new RecordingAcceptor(MuxWorld.WELCOME);
        host.channels("g").listen("", acceptor);
        Transport asClient = tcp(TcpOptions.builder().tls(authority.client().in(directory, "client", authority)));
        Multiplexer client = keep(Multiplexer.forClient(asClient, TcpChannelsTest::loop));
        Hello joiner =
                new Hello(Hello.LEVEL, Hello.LEVEL, MuxWorld.CLUSTER, null, null, 1 << 20, 1_000, 8, "", Descent.NONE);

        for (Hello hello : List.of(MuxWorld.MEMBER_HELLO, joiner)) {
            assertThat(reason(outcome(client, address, hello)))
                    .isEqualTo(CloseReason.refused(new Verdict.Refusal(
                            Verdict.Code.CERTIFICATE, "A client's connection cannot carry a member's channel.")));
        }
        assertThat(reason(outcome(keep(host(asClient, 2)), address, joiner)).detail())
                .contains("is a client certificate");
        assertThat(acceptor.hellos()).isEmpty();

        assertThat(outcome(client, address, Hello.client(MuxWorld.CLUSTER))).isInstanceOf(Event.Opened.class);
        assertThat(outcome(keep(host(tcp(member), 3)), address, joiner)).isInstanceOf(Event.Opened.class);
    }

    @Test
    void manyThreadsDialAndSendInBothDirections() throws Exception {
        List<Multiplexer> hosts =
                List.of(keep(host(tcp(TcpOptions.builder()), 1)), keep(host(tcp(TcpOptions.builder()), 2)));
        List<String> addresses = List.of(listen(hosts.get(0)), listen(hosts.get(1)));
        List<Callable<Void>> groups = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            RecordingAcceptor acceptor = new RecordingAcceptor(MuxWorld.WELCOME);
            hosts.get(i % 2).channels("g" + i).listen("", acceptor);
            Transport sender = hosts.get(1 - i % 2).channels("g" + i);
            String address = addresses.get(i % 2);
            groups.add(() -> {
                stream(sender, address, acceptor);
                return null;
            });
        }
        ExecutorService threads = Executors.newFixedThreadPool(groups.size());
        keep(threads::shutdownNow);
        for (Future<Void> group : threads.invokeAll(groups)) {
            group.get();
        }
    }

    /** Sends more than the credit of a channel, and checks that everything arrives in order. */
    private static void stream(Transport sender, String address, RecordingAcceptor acceptor) throws Exception {
        RecordingHandler handler = new RecordingHandler();
        Connection channel = sender.connect(address, MuxWorld.MEMBER_HELLO, handler);
        assertThat(next(handler.events())).isInstanceOf(Event.Opened.class);
        for (int i = 0; i < 1_000; i++) {
            List<byte[]> payload = List.of(new byte[i % 20 == 0 ? 120_000 : 10]);
            assertThat(channel.gather(0, new Packet.Append(1, 1, i, false, 0, payload)))
                    .isTrue();
            channel.flush();
        }
        BlockingQueue<Event> events = next(acceptor.accepted()).handler().events();
        for (int i = 0; i < 1_000; i++) {
            Packet packet = ((Event.Received) next(events)).packet();
            assertThat(((Packet.Append) packet).firstSequence()).isEqualTo(i);
        }
        channel.close();
        assertThat(reason(next(events)).kind()).isEqualTo(CloseReason.Kind.LOST);
    }
}
