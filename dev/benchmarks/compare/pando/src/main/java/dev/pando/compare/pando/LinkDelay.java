package dev.pando.compare.pando;

import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.io.IOException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Simulates distant members by delivering every received packet half a round trip late. Bandwidth is not limited, and
 * TCP itself does not see the delay. Thread-safe.
 */
final class LinkDelay {
    private final long oneWayNanos;
    private final LongAdder packets = new LongAdder();
    private final LongAdder delayNanos = new LongAdder();

    LinkDelay(long roundTripMs) {
        oneWayNanos = TimeUnit.MILLISECONDS.toNanos(roundTripMs) / 2;
    }

    Transport wrap(Transport transport) {
        return new DelayedTransport(transport);
    }

    /** Returns twice the mean delay of the packets since the previous call, including any wait for the handler. */
    double takeRoundTripMs() {
        return 2 * delayNanos.sumThenReset() / 1e6 / Math.max(1, packets.sumThenReset());
    }

    private final class DelayedTransport implements Transport {
        private final Transport transport;

        DelayedTransport(Transport transport) {
            this.transport = transport;
        }

        @Override
        public Listening listen(String address, Acceptor acceptor) throws IOException {
            return transport.listen(address, new Acceptor() {
                @Override
                public Verdict greet(Hello hello) {
                    return acceptor.greet(hello);
                }

                @Override
                public int highestLevel() {
                    return acceptor.highestLevel();
                }

                @Override
                public ConnectionHandler accepted(Connection connection, Hello hello) {
                    return new DelayedHandler(acceptor.accepted(connection, hello));
                }
            });
        }

        @Override
        public Connection connect(String address, Hello hello, ConnectionHandler handler) {
            return transport.connect(address, hello, new DelayedHandler(handler));
        }

        @Override
        public void close() {
            transport.close();
        }
    }

    /** Delivers one connection's events in order, on a thread of its own. */
    private final class DelayedHandler implements ConnectionHandler {
        private final ConnectionHandler handler;
        private final ScheduledExecutorService delivery = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, "link-delay");
            thread.setDaemon(true);
            return thread;
        });

        DelayedHandler(ConnectionHandler handler) {
            this.handler = handler;
        }

        @Override
        public void opened(Connection connection, Verdict.Welcome welcome) {
            handler.opened(connection, welcome);
        }

        @Override
        public void received(Connection connection, long group, Packet packet) {
            long arrived = System.nanoTime();
            later(() -> {
                delayNanos.add(System.nanoTime() - arrived);
                packets.increment();
                handler.received(connection, group, packet);
            });
        }

        @Override
        public void closed(Connection connection, CloseReason reason) {
            later(() -> handler.closed(connection, reason));
            delivery.shutdown(); // still runs the events that are scheduled
        }

        private void later(Runnable event) {
            delivery.schedule(event, oneWayNanos, TimeUnit.NANOSECONDS);
        }
    }
}
