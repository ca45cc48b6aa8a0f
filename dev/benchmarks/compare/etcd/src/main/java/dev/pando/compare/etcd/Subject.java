package dev.pando.compare.etcd;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** A system under test. */
interface Subject {
    int VALUE_BYTES = 256;

    /** How long a lock's lease lasts. Neither system has to renew one during a measurement. */
    Duration LEASE = Duration.ofHours(1);

    String name();

    List<String> command(Cluster cluster, int member, Path data);

    /** Returns an HTTP put, in which {@code 0000} may be replaced by any four digits to select the key. */
    Request put();

    /** Returns the leader's number, or a negative number unless there are three voters and a leader. */
    int leader(Cluster cluster) throws IOException;

    /** Returns a client that is closed with the cluster. */
    Connection connect(Cluster cluster, int member);

    record Request(String method, String path, String body) {}

    /** An acquired lock. Its token is higher than that of every earlier holder. */
    record Hold(long token, Supplier<CompletableFuture<?>> release) {}

    /** A thread-safe client. Gets are linearizable. Each call of a numbered contender waits for the same lock. */
    record Connection(
            BiFunction<String, byte[], CompletableFuture<?>> put,
            Function<String, CompletableFuture<byte[]>> get,
            IntFunction<Supplier<CompletableFuture<Hold>>> contenders) {}
}
