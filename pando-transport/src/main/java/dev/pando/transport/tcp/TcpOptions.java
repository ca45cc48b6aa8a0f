package dev.pando.transport.tcp;

import dev.pando.core.entry.LogEntry;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.codec.FrameBound;
import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Immutable settings of the TCP transport. The defaults suit a LAN.
 *
 * @param threadFactory the factory for all of the transport's threads, which the transport then names. Default: daemon
 *     threads
 * @param maxEntryBytes the payload size that every connection carries. A connection's handshake may allow more.
 *     Default: 1 MiB
 * @param connectTimeout how long to wait for a TCP connection to one IP address. Default: 3 s
 * @param greetingTimeout the timeout for the peer's part of the handshake. Default: 10 s
 * @param maxGreeting the maximum number of connections in the handshake, per listen address. A further connection
 *     evicts one of them, so that idle unauthenticated connections cannot lock members out. Default: 1,024
 * @param maxConnections the maximum number of client connections, per listen address. Fewer are admitted if the process
 *     is short of file descriptors. Connections from members do not count. Default: 16,384
 * @param sendQueueBytes the maximum frame bytes queued for sending on one connection. Default: 64 MiB, or twice the
 *     frame limit if that is more, so that the largest entry does not displace the packets around it. The queues of one
 *     listen address's clients together may hold an eighth of the heap, or 1.5 times this value if that is more, up to
 *     a quarter of the heap; beyond that, the clients furthest behind are disconnected
 * @param keepaliveInterval the idle time after which a keepalive is sent. Default: 2 s
 * @param peerTimeout how long a peer may send nothing, or read nothing, before the connection counts as lost. Default:
 *     10 s, which each connection extends to twice the election timeout in its handshake
 * @param isPeerTimeoutSet whether the peer timeout replaces the default, so that no connection extends it
 * @param closeTimeout how long a locally closed connection may take to send its queued packets. While they are crossing
 *     a slow link, it is extended to at most the peer timeout, unless the whole transport closes. Default: 1 s
 * @param tls the TLS settings, or null for plaintext, which is the default
 * @param ownHost the host name that peers connect to, which this side's certificate must be valid for; null for a
 *     client
 */
public record TcpOptions(
        ThreadFactory threadFactory,
        int maxEntryBytes,
        Duration connectTimeout,
        Duration greetingTimeout,
        int maxGreeting,
        int maxConnections,
        long sendQueueBytes,
        Duration keepaliveInterval,
        Duration peerTimeout,
        boolean isPeerTimeoutSet,
        Duration closeTimeout,
        @Nullable TlsOptions tls,
        @Nullable String ownHost) {

    /** Returns the default options. */
    public static TcpOptions defaults() {
        return builder().build();
    }

    /** Returns a builder with the default values. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns one connection's peer timeout. By default, a pause that causes no election closes no connection. */
    Duration peerTimeout(int electionTimeoutMs) {
        Duration extended = Duration.ofMillis(2L * electionTimeoutMs);
        return isPeerTimeoutSet || extended.compareTo(peerTimeout) < 0 ? peerTimeout : extended;
    }

    /** Builds {@link TcpOptions}. Not thread-safe. */
    public static final class Builder {
        private ThreadFactory threadFactory = Thread.ofPlatform().daemon().factory();
        private int maxEntryBytes = 1 << 20;
        private Duration connectTimeout = Duration.ofSeconds(3);
        private Duration greetingTimeout = Duration.ofSeconds(10);
        private int maxGreeting = 1_024;
        private int maxConnections = 16_384;
        private long sendQueueBytes; // 0 for the default
        private Duration keepaliveInterval = Duration.ofSeconds(2);
        private Duration peerTimeout = Duration.ofSeconds(10);
        private boolean isPeerTimeoutSet;
        private Duration closeTimeout = Duration.ofSeconds(1);
        private @Nullable TlsOptions tls;
        private @Nullable String ownHost;

        private Builder() {}

        /** See {@link TcpOptions#threadFactory}. */
        public Builder threadFactory(ThreadFactory factory) {
            this.threadFactory = factory;
            return this;
        }

        /** See {@link TcpOptions#maxEntryBytes}. */
        public Builder maxEntryBytes(int bytes) {
            require(
                    bytes >= 1 && bytes <= LogEntry.MAX_PAYLOAD_BYTES,
                    "maxEntryBytes must be 1 to " + LogEntry.MAX_PAYLOAD_BYTES + ", not " + bytes + ".");
            this.maxEntryBytes = bytes;
            return this;
        }

        /** See {@link TcpOptions#connectTimeout}. */
        public Builder connectTimeout(Duration timeout) {
            this.connectTimeout = checkDuration("connectTimeout", timeout);
            return this;
        }

        /** See {@link TcpOptions#greetingTimeout}. */
        public Builder greetingTimeout(Duration timeout) {
            this.greetingTimeout = checkDuration("greetingTimeout", timeout);
            return this;
        }

        /** See {@link TcpOptions#maxGreeting}. */
        public Builder maxGreeting(int connections) {
            require(connections >= 1, "maxGreeting must be at least 1, not " + connections + ".");
            this.maxGreeting = connections;
            return this;
        }

        /** See {@link TcpOptions#maxConnections}. */
        public Builder maxConnections(int connections) {
            require(connections >= 1, "maxConnections must be at least 1, not " + connections + ".");
            this.maxConnections = connections;
            return this;
        }

        /** See {@link TcpOptions#sendQueueBytes}. */
        public Builder sendQueueBytes(long bytes) {
            require(bytes >= 1, "sendQueueBytes must be at least 1, not " + bytes + ".");
            this.sendQueueBytes = bytes;
            return this;
        }

        /** See {@link TcpOptions#keepaliveInterval}. */
        public Builder keepaliveInterval(Duration interval) {
            this.keepaliveInterval = checkDuration("keepaliveInterval", interval);
            return this;
        }

        /** See {@link TcpOptions#peerTimeout}. */
        public Builder peerTimeout(Duration timeout) {
            this.peerTimeout = checkDuration("peerTimeout", timeout);
            this.isPeerTimeoutSet = true;
            return this;
        }

        /** See {@link TcpOptions#closeTimeout}. */
        public Builder closeTimeout(Duration timeout) {
            this.closeTimeout = checkDuration("closeTimeout", timeout);
            return this;
        }

        /** See {@link TcpOptions#tls}. */
        public Builder tls(@Nullable TlsOptions options) {
            this.tls = options;
            return this;
        }

        /** See {@link TcpOptions#ownHost}. */
        public Builder ownHost(@Nullable String host) {
            this.ownHost = host;
            return this;
        }

        /** @throws IllegalArgumentException if the options conflict */
        public TcpOptions build() {
            require(
                    peerTimeout.compareTo(keepaliveInterval.multipliedBy(2)) >= 0,
                    "peerTimeout (" + peerTimeout.toMillis() + " ms) must be at least twice keepaliveInterval ("
                            + keepaliveInterval.toMillis() + " ms).");
            long defaultQueueBytes = Math.max(64L << 20, 2L * FrameBound.open(maxEntryBytes));
            return new TcpOptions(
                    threadFactory,
                    maxEntryBytes,
                    connectTimeout,
                    greetingTimeout,
                    maxGreeting,
                    maxConnections,
                    sendQueueBytes == 0 ? defaultQueueBytes : sendQueueBytes,
                    keepaliveInterval,
                    peerTimeout,
                    isPeerTimeoutSet,
                    closeTimeout,
                    tls,
                    ownHost);
        }

        private static Duration checkDuration(String name, Duration value) {
            boolean isInRange = value.compareTo(Duration.ofMillis(1)) >= 0 && value.compareTo(Duration.ofDays(1)) <= 0;
            require(isInRange, name + " must be 1 ms to 1 day, not " + value + ".");
            return value;
        }

        private static void require(boolean condition, String message) {
            if (!condition) {
                throw new IllegalArgumentException(message);
            }
        }
    }
}
