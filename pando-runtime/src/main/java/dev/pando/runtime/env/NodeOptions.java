package dev.pando.runtime.env;

import dev.pando.Authorizer;
import dev.pando.CompactionPolicy;
import dev.pando.RegisteredMachine;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.CustomLogStore;
import dev.pando.storage.Disk;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The options of a member or host, as plain values that have been validated. {@code RaftOptions} also starts members,
 * so the runtime reads this record instead. Each component is the result of the getter of the same name in
 * {@code RaftOptions}, which describes it.
 *
 * <p>To add an option, give it a field in {@code OptionValues}, a setter and a getter in {@code RaftOptions}, and a
 * component here, which {@code OptionsConverter} fills.
 */
public record NodeOptions(
        @Nullable Path dataDir,
        CustomLogStore.@Nullable Factory logStore,
        Disk disk,
        boolean isEphemeral,
        boolean leavesOnClose,
        @Nullable String advertise,
        List<String> peers,
        boolean isInsecure,
        @Nullable TlsOptions tls,
        @Nullable Path accessFile,
        @Nullable Authorizer authorizer,
        boolean allowsNoPolicy,
        @Nullable Supplier<? extends Transport> transport,
        int electionTimeoutMs,
        int maxEntryBytes,
        Duration appendTimeout,
        Duration joinTimeout,
        long maxPendingBytes,
        int segmentBytes,
        boolean rehearsesFailover,
        boolean isReadReplica,
        boolean isWitness,
        Map<String, String> attributes,
        int priority,
        boolean acceptsMixedLog,
        int maxProtocolLevel,
        @Nullable Duration removeSilentAfter,
        List<RegisteredMachine<?, ?>> machines,
        long snapshotBytesPerSecond,
        long catchUpLogBytes,
        long retainBytes,
        @Nullable Duration retainAge,
        long scrubBytesPerSecond,
        CompactionPolicy compaction,
        @Nullable String archive,
        Duration archiveInterval,
        Duration archiveRetention,
        @Nullable String restoreTo,
        @Nullable MemberId replaces) {

    /** Returns whether any state machine keeps its state in files. */
    public boolean hasMachineInDirectory() {
        return machines.stream().anyMatch(RegisteredMachine::hasDirectory);
    }
}
