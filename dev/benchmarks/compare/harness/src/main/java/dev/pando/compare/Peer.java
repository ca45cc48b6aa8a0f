package dev.pando.compare;

import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * An adapter for one Raft library. An instance hosts some or all members of one group in this process. Members
 * communicate over loopback sockets and keep their data under {@link Config#dir(int)}. The default methods enable
 * optional measurements.
 */
public interface Peer {

    /**
     * The configuration of a group.
     *
     * @param members number of voting members; ids are 0 to members - 1
     * @param dir scratch directory on disk
     * @param ramDir scratch directory in memory if available, for shared-memory files
     * @param durable whether an entry must be on disk on a majority before it is acknowledged
     * @param payload entry size in bytes, 16 or more
     * @param electionMs election timeout to configure, or 0 for the library's default
     * @param basePort member i may use ports basePort + 20 * i to basePort + 20 * i + 19
     */
    record Config(int members, Path dir, Path ramDir, boolean durable, int payload, long electionMs, int basePort) {
        private static final int PORTS_EACH = 20;

        /** Returns a member's first port. */
        public int port(int member) {
            return basePort + PORTS_EACH * member;
        }

        /** Returns a member's data directory, which exists before the member starts. */
        public Path dir(int member) {
            return dir.resolve("m" + member);
        }
    }

    /** Submits entries, from one thread at a time. Payloads are never modified, so they need not be copied. */
    interface Appender {
        CompletableFuture<?> append(byte[] payload);
    }

    /** The library's remote client. It follows leader changes and retries by itself. */
    interface Client extends Appender, AutoCloseable {
        @Override
        void close();
    }

    /** Returns the library's name, version and transport, such as "Apache Ratis 3.3.0 (gRPC)". */
    String title();

    /** Describes what this configuration guarantees about data on disk when an append is acknowledged. */
    String durability(boolean durable);

    /** Called once, before any member is started. */
    void init(Config config) throws Exception;

    /** Starts or restarts a member. Need not wait for an election. */
    void startMember(int member) throws Exception;

    /** Returns the member in this process that is the leader and accepts appends, or -1. Called frequently. */
    int leader();

    /**
     * Submits one entry at the leader, in process, under the contract of {@link Appender}. The future completes when
     * the leader has applied the entry, and fails if the leader is not in this process.
     */
    CompletableFuture<?> append(byte[] payload);

    /** Returns the state machine of a member in this process. */
    Counter counter(int member);

    /** Stops all members that still run. */
    void stopAll() throws Exception;

    /** Connects a remote client to a member, which may be in another process. Empty if unsupported. */
    default Optional<Client> connect(int member) {
        return Optional.empty();
    }

    /** Returns the election timeout in effect. Empty if the library has no single such value. */
    default OptionalLong electionTimeoutMs() {
        return OptionalLong.empty();
    }
}
