package dev.pando;

import dev.pando.core.membership.MemberId;
import dev.pando.storage.CustomLogStore;
import dev.pando.storage.Disk;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The values of a {@link RaftOptions}, with their defaults. Never modified once that instance has been created. */
final class OptionValues {
    @Nullable Path dataDir;

    CustomLogStore.@Nullable Factory logStore;

    @Nullable Disk disk;

    boolean ephemeral;
    boolean leaveOnClose;

    @Nullable String advertise;

    List<String> peers = List.of();
    boolean insecure;

    @Nullable TlsOptions tls;

    @Nullable Supplier<? extends Transport> transport;

    int electionTimeoutMs = 1_000;
    int maxEntryBytes = 1 << 20;
    Duration appendTimeout = Duration.ofSeconds(30);
    Duration joinTimeout = Duration.ofMinutes(1);
    long maxPendingBytes = 64 << 20;
    int segmentBytes = 32 << 20;

    @Nullable ThreadFactory threadFactory;

    boolean readReplica;

    @Nullable MemberId replaces;

    int priority;
    int maxProtocolLevel;
    int maxConnections; // 0 for the default
    boolean acceptMixedLog;

    @Nullable Duration removeSilentAfter;

    List<RegisteredMachine<?, ?>> machines = List.of();
    CompactionPolicy compaction = CompactionPolicy.bySize(64 << 20);
    long snapshotBytesPerSecond;
    long catchUpLogBytes; // 0 for the default
    long scrubBytesPerSecond = 1 << 20;

    OptionValues copy() {
        OptionValues copy = new OptionValues();
        copy.dataDir = dataDir;
        copy.logStore = logStore;
        copy.disk = disk;
        copy.ephemeral = ephemeral;
        copy.leaveOnClose = leaveOnClose;
        copy.advertise = advertise;
        copy.peers = peers;
        copy.insecure = insecure;
        copy.tls = tls;
        copy.transport = transport;
        copy.electionTimeoutMs = electionTimeoutMs;
        copy.maxEntryBytes = maxEntryBytes;
        copy.appendTimeout = appendTimeout;
        copy.joinTimeout = joinTimeout;
        copy.maxPendingBytes = maxPendingBytes;
        copy.segmentBytes = segmentBytes;
        copy.threadFactory = threadFactory;
        copy.readReplica = readReplica;
        copy.replaces = replaces;
        copy.priority = priority;
        copy.maxProtocolLevel = maxProtocolLevel;
        copy.maxConnections = maxConnections;
        copy.acceptMixedLog = acceptMixedLog;
        copy.removeSilentAfter = removeSilentAfter;
        copy.machines = machines;
        copy.compaction = compaction;
        copy.snapshotBytesPerSecond = snapshotBytesPerSecond;
        copy.catchUpLogBytes = catchUpLogBytes;
        copy.scrubBytesPerSecond = scrubBytesPerSecond;
        return copy;
    }
}
