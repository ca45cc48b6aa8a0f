package dev.pando.transport.tcp;

import dev.pando.core.entry.LogEntry;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.codec.FrameBound;
import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/** Immutable settings of the TCP transport. The defaults suit a LAN. */
public final class TcpOptions {
    private final Builder values;

    private TcpOptions(Builder values) {
        this.values = values;
    }

    /** Returns the default options. */
    public static TcpOptions defaults() {
        return builder().build();
    }

    /** Returns a builder with the default values. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        return values.copy();
    }

    /** The factory for all of the transport's threads, which the transport then names. Default: daemon threads. */
    public ThreadFactory threadFactory() {
        return values.threadFactory;
    }

    /** The payload size that every connection carries. A connection's handshake may allow more. Default: 1 MiB. */
    public int maxEntryBytes() {
        return values.maxEntryBytes;
    }

    /** How long to wait for a TCP connection to one IP address. Default: 3 s. */
    public Duration connectTimeout() {
        return values.connectTimeout;
    }

    /** The timeout for the peer's part of the handshake. Default: 10 s. */
    public Duration greetingTimeout() {
        return values.greetingTimeout;
    }

    /**
     * The maximum number of connections in the handshake, per listen address. A further connection evicts one of them,
     * so that idle unauthenticated connections cannot lock members out. Default: 1,024.
     */
    public int maxGreeting() {
        return values.maxGreeting;
    }

    /**
     * The maximum number of client connections, per listen address. Fewer are admitted if the process is short of file
     * descriptors. Connections from members do not count. Default: 16,384.
     */
    public int maxConnections() {
        return values.maxConnections;
    }

    /**
     * The maximum frame bytes queued for sending on one connection. Default: 64 MiB, or twice the frame limit if that
     * is more, so that the largest entry does not displace the packets around it. The queues of one listen
     * address's clients together may hold an eighth of the heap, or 1.5 times this value if that is more, up to a
     * quarter of the heap; beyond that, the clients furthest behind are disconnected.
     */
    public long sendQueueBytes() {
        return values.sendQueueBytes != 0
                ? values.sendQueueBytes
                : Math.max(64L << 20, 2L * FrameBound.open(values.maxEntryBytes));
    }

    /** The idle time after which a keepalive is sent. Default: 2 s. */
    public Duration keepaliveInterval() {
        return values.keepaliveInterval;
    }

    /**
     * How long a peer may send nothing, or read nothing, before the connection counts as lost. Default: 10 s, which each
     * connection extends to twice the election timeout in its handshake.
     */
    public Duration peerTimeout() {
        return values.peerTimeout;
    }

    /** Returns one connection's peer timeout. By default, a pause that causes no election closes no connection. */
    Duration peerTimeout(int electionTimeoutMs) {
        Duration extended = Duration.ofMillis(2L * electionTimeoutMs);
        return values.isPeerTimeoutSet || extended.compareTo(values.peerTimeout) < 0 ? values.peerTimeout : extended;
    }

    /**
     * How long a locally closed connection may take to send its queued packets. While they are crossing a slow link, it
     * is extended to at most {@link #peerTimeout}, unless the whole transport closes. Default: 1 s.
     */
    public Duration closeTimeout() {
        return values.closeTimeout;
    }

    /** The TLS settings, or null for plaintext, which is the default. */
    public @Nullable TlsOptions tls() {
        return values.tls;
    }

    /** The host name that peers connect to, which this side's certificate must be valid for; null for a client. */
    public @Nullable String ownHost() {
        return values.ownHost;
    }

    /** Builds {@link TcpOptions}. Not thread-safe. */
    public static final class Builder {
        private ThreadFactory threadFactory = Builder::daemon;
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

        private static Thread daemon(Runnable task) {
            Thread thread = new Thread(task);
            thread.setDaemon(true);
            return thread;
        }

        private Builder copy() {
            Builder copy = new Builder();
            copy.threadFactory = threadFactory;
            copy.maxEntryBytes = maxEntryBytes;
            copy.connectTimeout = connectTimeout;
            copy.greetingTimeout = greetingTimeout;
            copy.maxGreeting = maxGreeting;
            copy.maxConnections = maxConnections;
            copy.sendQueueBytes = sendQueueBytes;
            copy.keepaliveInterval = keepaliveInterval;
            copy.peerTimeout = peerTimeout;
            copy.isPeerTimeoutSet = isPeerTimeoutSet;
            copy.closeTimeout = closeTimeout;
            copy.tls = tls;
            copy.ownHost = ownHost;
            return copy;
        }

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
            return new TcpOptions(copy());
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
