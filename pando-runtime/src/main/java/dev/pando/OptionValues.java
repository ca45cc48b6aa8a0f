package dev.pando;

import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.CatalogLimits;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.argument.OptionDefaults;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.storage.CustomLogStore;
import dev.pando.storage.Disk;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The values of a {@link RaftOptions}, their defaults, and their valid combinations. Never modified once that
 * instance has been created.
 */
final class OptionValues implements Cloneable {
    @Nullable Path dataDir;

    CustomLogStore.@Nullable Factory logStore;

    @Nullable Disk disk;

    boolean ephemeral;
    boolean leaveOnClose;

    @Nullable String advertise;

    List<String> peers = List.of();
    boolean insecure;

    @Nullable TlsOptions tls;

    @Nullable Path accessFile;

    @Nullable Authorizer authorizer;

    @Nullable Supplier<? extends Transport> transport;

    int electionTimeoutMs = OptionDefaults.ELECTION_TIMEOUT_MS;
    int maxEntryBytes = OptionDefaults.MAX_ENTRY_BYTES;
    Duration appendTimeout = Duration.ofSeconds(30);
    Duration joinTimeout = Duration.ofMinutes(1);
    long maxPendingBytes = OptionDefaults.MAX_PENDING_BYTES;
    int segmentBytes; // 0 for the default

    @Nullable ThreadFactory threadFactory;

    boolean readReplica;
    boolean witness;

    @Nullable MemberId replaces;

    Map<String, String> attributes = Map.of();
    int priority;
    int maxProtocolLevel;
    int maxConnections; // 0 for the default
    boolean acceptMixedLog;
    boolean allowNoPolicy;
    boolean rehearseFailover;

    @Nullable Duration removeSilentAfter;

    List<RegisteredMachine<?, ?>> machines = List.of();
    CompactionPolicy compaction = CompactionPolicy.bySize(64 << 20);
    long snapshotBytesPerSecond;
    long catchUpLogBytes; // 0 for the default
    long retainBytes; // 0 for no limit

    @Nullable Duration retainAge;

    long scrubBytesPerSecond = 1 << 20;

    @Nullable String archive;

    Duration archiveInterval = Duration.ofSeconds(10);
    Duration archiveRetention = Duration.ofDays(7);

    @Nullable String restoreTo;

    /** Returns a shallow copy. A setter therefore replaces a list instead of changing it. */
    OptionValues copy() {
        try {
            return (OptionValues) super.clone();
        } catch (CloneNotSupportedException e) {
            throw new AssertionError(e);
        }
    }

    <C, R> void register(MachineType<C, R> type, Supplier<? extends StateMachine<C, R>> factory) {
        for (RegisteredMachine<?, ?> other : machines) {
            require(
                    !other.type().name().equals(type.name()),
                    "State machine '" + type.name() + "' is already registered. Register each name once.");
            require(
                    other.type().id() != type.id(),
                    "State machine '" + other.type().name() + "' is already registered, and '" + type.name()
                            + "' maps to the same id (" + type.id() + "). Choose another name.");
        }
        require(
                type.id() != OperatorEntries.MACHINE,
                "The state machine name '" + type.name() + "' maps to a reserved id. Choose another name.");
        List<RegisteredMachine<?, ?>> all = new ArrayList<>(machines);
        all.add(new RegisteredMachine<>(type, factory));
        String violation = CatalogLimits.violation(all.stream()
                .map(each -> new CatalogEntry(each.type().name(), each.type().kind(), false))
                .toList());
        if (violation != null) {
            throw new IllegalArgumentException(violation);
        }
        machines = List.copyOf(all);
    }

    /** Rejects options that exclude each other, in whichever order they were set. */
    void checkCombination() {
        require(
                !ephemeral || (logStore == null && disk == null),
                "An ephemeral() member keeps its data in memory, so it cannot have a logStore() or a disk(). Use"
                        + " dataDir() instead of ephemeral().");
        require(
                !insecure || tls == null,
                "insecure() (--insecure) disables TLS and tls() (--tls-cert) enables it. Use only one of them.");
        require(
                accessFile == null || authorizer == null,
                "accessFile() and authorizer() both set the access policy. Use only one of them.");
        require(
                !insecure || (accessFile == null && authorizer == null),
                "With insecure() (--insecure), any caller can claim to be a member, so an access policy would protect nothing. Use TLS instead.");
        require(
                !allowNoPolicy || (accessFile == null && authorizer == null),
                "allowNoPolicy() (--allow-no-policy) is only for a server without an access policy. Remove it, or"
                        + " remove the policy.");
        if (witness) {
            checkWitness();
        }
        if (transport != null) {
            require(tls == null, onlyForTcp("tls"));
            require(!insecure, onlyForTcp("insecure"));
            require(maxConnections == 0, onlyForTcp("maxConnections"));
        }
        require(
                machines.isEmpty() || (retainBytes == 0 && retainAge == null),
                "Retention by size or age applies only to a raw log, but state machines are registered. Their log is"
                        + " compacted automatically; see compaction().");
    }

    private void checkWitness() {
        require(
                machines.isEmpty(),
                "A witness() (--witness) runs no state machines. Register them on the full members only.");
        require(
                !readReplica,
                "A witness() (--witness) votes, and a readReplica() (--replica) does not. Use only one of them.");
        require(priority == 0, "A witness() (--witness) never stays the leader. Remove priority() (--priority).");
    }

    private static String onlyForTcp(String option) {
        return option + "() configures the built-in TCP transport, which transport() replaces. Remove " + option
                + "() and configure the custom transport instead.";
    }

    static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
