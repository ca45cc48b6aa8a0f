package dev.pando.testkit.guard;

import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Principal;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.codec.FrameCodec;
import java.io.IOException;
import java.util.Optional;

/** A transport in memory, whose packets are counted as they are sent. */
final class CountedTransport implements Transport {
    private final Transport transport;
    private final Tally tally;

    CountedTransport(Transport transport, Tally tally) {
        this.transport = transport;
        this.tally = tally;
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
                CountedConnection counted = new CountedConnection(connection);
                return counted.wrapHandler(acceptor.accepted(counted, hello));
            }
        });
    }

    @Override
    public Connection connect(String address, Hello hello, ConnectionHandler handler) {
        return new CountedConnection(address, hello, handler);
    }

    @Override
    public void close() {
        transport.close();
    }

    private final class CountedConnection implements Connection {
        private final Connection connection;

        CountedConnection(Connection connection) {
            this.connection = connection;
        }

        CountedConnection(String address, Hello hello, ConnectionHandler handler) {
            connection = transport.connect(address, hello, wrapHandler(handler));
        }

        ConnectionHandler wrapHandler(ConnectionHandler handler) {
            return new ConnectionHandler() {
                @Override
                public void opened(Connection opened, Verdict.Welcome welcome) {
                    handler.opened(CountedConnection.this, welcome);
                }

                @Override
                public void received(Connection from, long group, Packet packet) {
                    handler.received(CountedConnection.this, group, packet);
                }

                @Override
                public void closed(Connection over, CloseReason reason) {
                    handler.closed(CountedConnection.this, reason);
                }
            };
        }

        /** Over TCP, this method wakes the connection's writer thread, and {@link #gather} does not. */
        @Override
        public boolean send(long group, Packet packet) {
            tally.wakeUps++;
            return gather(group, packet);
        }

        @Override
        public boolean gather(long group, Packet packet) {
            long mark = tally.mark();
            boolean isSent = connection.send(group, packet);
            tally.wasSimulatedSince(mark);
            if (isSent) {
                tally.packets++;
                tally.sentBytes += FrameCodec.length(packet);
            }
            return isSent;
        }

        @Override
        public long queuedBytes() {
            return connection.queuedBytes();
        }

        @Override
        public String remoteAddress() {
            return connection.remoteAddress();
        }

        @Override
        public Optional<Principal> principal() {
            return connection.principal();
        }

        @Override
        public void close() {
            connection.close();
        }
    }
}
