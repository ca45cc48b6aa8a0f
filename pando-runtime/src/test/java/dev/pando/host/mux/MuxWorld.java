package dev.pando.host.mux;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.client.VirtualLoop;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.internal.channel.Channel;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.MuxMessage;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.testing.ManualScheduler;
import dev.pando.transport.testing.MemoryNetwork;
import dev.pando.transport.testing.MemoryTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Hosts and clients on an in-memory network, in virtual time. */
final class MuxWorld {
    static final MemberId MEMBER = new MemberId(1, 2);
    static final ClusterId CLUSTER = new ClusterId(7, 8);
    static final Hello MEMBER_HELLO =
            new Hello(Hello.LEVEL, Hello.LEVEL, CLUSTER, MEMBER, null, 1 << 20, 1_000, 8, "", Descent.NONE);
    static final Verdict.Welcome WELCOME =
            new Verdict.Welcome(2, CLUSTER, MEMBER, 1 << 20, 9, 10, 1_000, Descent.NONE, 1 << 20, Optional.empty());
    static final Packet HEARTBEAT =
            new Packet.Raft(new Message.AppendRequest(MEMBER, MEMBER, 1, 0, 0, List.of(), 0, 1, false));

    final ManualScheduler scheduler = new ManualScheduler();
    final MemoryNetwork network;
    private final SplittableRandom random;

    MuxWorld(long seed) {
        this.random = new SplittableRandom(seed);
        this.network = new MemoryNetwork(scheduler, random);
    }

    static Verdict.Refusal unknown(String group) {
        return new Verdict.Refusal(Verdict.Code.UNKNOWN_GROUP, "There is no group '" + group + "'.");
    }

    static Packet payload(int bytes) {
        return new Packet.Append(1, 1, 1, false, 0, List.of(new byte[bytes]));
    }

    /** Starts a host that listens at {@code name:1}. */
    Node host(String name, long id) {
        return host(name, id, name + ":1", 1_000);
    }

    Node host(String name, long id, String advertised, int electionTimeoutMs) {
        Node node = new Node(name);
        node.mux = Multiplexer.forHost(
                node,
                () -> node.loop,
                random::nextLong,
                new MemberId(0, id),
                electionTimeoutMs,
                () -> node.isDiskStalled,
                MuxWorld::unknown);
        try {
            node.mux.listen(name + ":1");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        node.mux.advertise(advertised);
        return node;
    }

    Node client(String name) {
        Node node = new Node(name);
        node.mux = Multiplexer.forClient(node, () -> node.loop);
        return node;
    }

    void runMs(long ms) {
        scheduler.runFor(TimeUnit.MILLISECONDS.toNanos(ms));
    }

    /** Runs until the condition holds, and returns the milliseconds that this took. */
    long runUntil(BooleanSupplier condition) {
        long start = scheduler.nowNanos();
        while (!condition.getAsBoolean()) {
            if (!scheduler.runNext() || scheduler.nowNanos() - start > TimeUnit.MINUTES.toNanos(2)) {
                throw new AssertionError("The condition never held.");
            }
        }
        return TimeUnit.NANOSECONDS.toMillis(scheduler.nowNanos() - start);
    }

    /** Both ends of an open channel. */
    record Pair(End near, End far) {}

    Pair pair(Node from, Node to, String group) {
        List<End> accepted = to.serve(group);
        End near = from.connect(group, to.name + ":1");
        runUntil(() -> near.isOpen || near.reason != null);
        assertThat(near.reason).isNull();
        return new Pair(near, accepted.get(0));
    }

    /** One end of a connection, which records what it receives. */
    static final class End implements ConnectionHandler {
        final List<Packet> packets = new ArrayList<>();
        Connection connection;
        boolean isOpen;
        boolean isFull;

        @Nullable Runnable resume;

        @Nullable CloseReason reason;

        Channel channel() {
            return (Channel) connection;
        }

        boolean send(Packet packet) {
            return connection.send(0, packet);
        }

        void send(MuxMessage message) {
            send(new Packet.Mux(message));
        }

        @Override
        public void opened(Connection opened, Verdict.Welcome welcome) {
            isOpen = true;
        }

        @Override
        public void received(Connection from, long group, Packet packet) {
            assertThat(reason).as("the reason before a packet").isNull();
            packets.add(packet);
        }

        @Override
        public boolean hasCapacity(Runnable onCapacity) {
            resume = isFull ? onCapacity : null;
            return !isFull;
        }

        @Override
        public void closed(Connection old, CloseReason cause) {
            assertThat(reason).as("an earlier reason").isNull();
            isOpen = false;
            reason = cause;
        }
    }

    /** Accepts everything with this welcome, and adds each end to the list. */
    static Transport.Acceptor acceptor(Verdict verdict, List<End> accepted) {
        return new Transport.Acceptor() {
            @Override
            public Verdict greet(Hello hello) {
                return verdict;
            }

            @Override
            public ConnectionHandler accepted(Connection connection, Hello hello) {
                End end = new End();
                end.connection = connection;
                end.isOpen = true;
                accepted.add(end);
                return end;
            }
        };
    }

    static End connect(Transport transport, String address, Hello hello) {
        End end = new End();
        end.connection = transport.connect(address, hello, end);
        return end;
    }

    /** A multiplexer, and its network transport, which records the connections. */
    final class Node implements Transport {
        final String name;
        final MemoryTransport transport;
        final VirtualLoop loop = new VirtualLoop(scheduler);
        final List<Connection> connections = new ArrayList<>();
        Multiplexer mux;
        boolean isDiskStalled;
        int dials;

        private Node(String name) {
            this.name = name;
            this.transport = network.transport(name);
        }

        /** Accepts channels for the group, and returns the list to which their ends are added. */
        List<End> serve(String group) {
            List<End> accepted = new ArrayList<>();
            try {
                mux.channels(group).listen("", acceptor(WELCOME, accepted));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return accepted;
        }

        End connect(String group, String address) {
            return MuxWorld.connect(mux.channels(group), address, Hello.client(CLUSTER));
        }

        long openConnections() {
            return connections.stream()
                    .filter(connection -> connection.send(0, new Packet.Mux(new MuxMessage.Credit(0, 0))))
                    .count();
        }

        void crash() {
            loop.close();
            transport.crash();
        }

        @Override
        public Listening listen(String address, Acceptor acceptor) throws IOException {
            return transport.listen(address, new Acceptor() {
                @Override
                public Verdict greet(Hello hello) {
                    return acceptor.greet(hello);
                }

                @Override
                public ConnectionHandler accepted(Connection connection, Hello hello) {
                    connections.add(connection);
                    return acceptor.accepted(connection, hello);
                }
            });
        }

        @Override
        public Connection connect(String address, Hello hello, ConnectionHandler handler) {
            dials++;
            Connection connection = transport.connect(address, hello, handler);
            connections.add(connection);
            return connection;
        }

        @Override
        public void close() {
            transport.close();
        }
    }
}
