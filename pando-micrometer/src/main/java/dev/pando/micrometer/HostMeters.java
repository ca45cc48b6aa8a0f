package dev.pando.micrometer;

import dev.pando.Host;
import dev.pando.HostStatus;
import dev.pando.HostStatus.Conditions;
import dev.pando.HostStatus.RecoveryState;
import dev.pando.HostStatus.Replicas;
import dev.pando.HostStatus.Storage;
import dev.pando.HostStatus.Totals;
import dev.pando.HostStatus.Worst;
import dev.pando.Member;
import dev.pando.StoreMetrics;
import dev.pando.Usage;
import dev.pando.Vitals.Network;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The meters of one host in one registry, which references this object weakly. Any thread reads them. */
final class HostMeters {
    /** A status visits every replica, so all meters of a scrape share one. */
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final String BYTES = "bytes";

    private final MeterRegistry registry;
    private final Host host;
    private final MeterSet<HostMeters> meters;
    private final PartMeters<HostMeters, HostStatus> all;
    private final PartMeters<HostMeters, Totals> totals;

    // Guarded by this.
    private @Nullable HostStatus status;
    private long readNanos;

    HostMeters(MeterRegistry registry, Host host, Tags tags) {
        this.registry = registry;
        this.host = host;
        this.meters = new MeterSet<>(registry, this, tags);
        this.all = new PartMeters<>(meters, name(""), HostMeters::status);
        this.totals = all.of(HostStatus::totals);
    }

    void register() {
        replicas();
        conditions();
        entries();
        storage();
        quotas();
        stores();
        network();
        recovery();
        AccessMeters.register(all.of(HostStatus::access), "access.");
        FleetGauge.all(host.address()).forEach(this::fleet);
    }

    void remove() {
        meters.remove();
    }

    private synchronized HostStatus status() {
        if (status == null || nanoTime() - readNanos >= MAX_AGE_NANOS) {
            status = host.status();
            readNanos = nanoTime();
        }
        return status;
    }

    private long nanoTime() {
        return registry.config().clock().monotonicTime();
    }

    private void replicas() {
        state("starting", Replicas::starting);
        state("running", Replicas::running);
        state("stopped", Replicas::stopped);
        state("failed", Replicas::failed);
        all.of(HostStatus::replicas).gauge("replicas.limit", "Most replicas that the host accepts.", Replicas::limit);
        totals.counter("elections", "Elections that the replicas have started.", Totals::elections);
        totals.counter("leader.changes", "Leader changes that the replicas have observed.", Totals::leaderChanges);
    }

    private void conditions() {
        PartMeters<HostMeters, Conditions> conditions = all.of(HostStatus::conditions);
        conditions.gauge("leaders", "Replicas that lead their group.", Conditions::leading);
        conditions.gauge(
                "leaders.degraded",
                "Leaders with a member that is unreachable, stalled, repairing or unhealthy.",
                Conditions::degraded);
        conditions.gauge(
                "leaders.without.spare",
                "Leaders of three or more voters that would lose the quorum with one more failure.",
                Conditions::withoutSpare);
        conditions.gauge(
                "replicas.quiescent",
                "Replicas that have stopped ticking because their group is idle.",
                Conditions::quiescent);
        conditions.gauge("replicas.leaderless", "Running replicas that know of no leader.", Conditions::leaderless);
        conditions.gauge(
                "replicas.unavailable",
                "Running replicas that reach no leader with a quorum.",
                Conditions::unavailable);
        conditions.gauge(
                "replicas.unready",
                "Running replicas that cannot serve commands and reads, for any reason.",
                Conditions::unready);
        conditions.gauge("replicas.halted", "Replicas with a halted state machine.", Conditions::halted);
        conditions.gauge(
                "replicas.diverged",
                "Replicas whose command results have differed from those of a current member.",
                Conditions::diverged);
        conditions.gauge(
                "replicas.partly.compared",
                "Replicas whose command results are compared only in part with another member's.",
                Conditions::partlyCompared);
        conditions.gauge(
                "replicas.failing",
                "Replicas with an ongoing failure, such as failing snapshots.",
                Conditions::failing);
    }

    private void entries() {
        PartMeters<HostMeters, Worst> worst = all.of(HostStatus::worst);
        totals.counter("appends", "Committed application entries that reached the replicas.", Totals::appends);
        totals.counterOfBytes("appended", "Size of the committed application entries.", Totals::appendedBytes);
        timer(
                "commit",
                "Time from appending entries to a leader's log until they are committed.",
                Totals::commits,
                Totals::commitMicros);
        slowest("commit.slowest", s -> s.worst().commitP99Micros());
        worst.gauge("worst.lag", "Most entries by which a member lags behind a leader on this host.", Worst::lag);
        worst.gauge("worst.unapplied", "Most committed entries that a replica has yet to apply.", Worst::unapplied);
    }

    private void storage() {
        PartMeters<HostMeters, Storage> storage = all.of(HostStatus::storage);
        timer("sync", "Duration of the replicas' log writes, including fsync.", Totals::syncs, Totals::syncMicros);
        slowest("sync.slowest", s -> s.worst().syncP99Micros());
        totals.counterOfBytes("written", "Bytes of entries written to the replicas' logs.", Totals::writtenBytes);
        storage.gauge(
                "disk.stalled",
                "1 if a write has waited for more than half an election timeout, otherwise 0.",
                s -> s.isStalled() ? 1 : 0);
        storage.counter(
                "journal.commits", "Batches written to the journal, each with one fsync.", Storage::journalCommits);
        storage.counterOfBytes("journal.written", "Bytes written to the journal.", Storage::journalBytes);
        storage.counter(
                "journal.checkpoints",
                "Checkpoints, which fsync the replicas' files to free journal space.",
                Storage::checkpoints);
        storage.bytes("log.size", "Size of the running replicas' logs.", Storage::logBytes);
        storage.bytes("snapshot.size", "Size of the running replicas' snapshots.", Storage::snapshotBytes);
        totals.counter("snapshots.taken", "Snapshots that the replicas have taken.", Totals::snapshotsTaken);
        totals.counter(
                "snapshots.received", "Snapshots received from other hosts and installed.", Totals::snapshotsReceived);
        totals.counterOfBytes("scrubbed", "Bytes read by the background scan for corruption.", Totals::scrubbedBytes);
        totals.counter("repairs", "Repairs of corrupt data on disk while a replica was running.", Totals::repairs);
    }

    private void quotas() {
        meters.gauge(
                name("state.size"),
                BYTES,
                "Estimated heap size of the running replicas' state machines.",
                m -> m.usages().mapToDouble(usage -> (double) usage.bytes()).sum());
        meters.gauge(
                name("worst.quota.used"),
                null,
                "Highest ratio of size to quota among the state machines.",
                m -> m.usages()
                        .filter(usage -> usage.quotaBytes() != Usage.UNLIMITED)
                        .mapToDouble(usage -> (double) usage.bytes() / Math.max(1, usage.quotaBytes()))
                        .max()
                        .orElse(0));
    }

    private Stream<Usage> usages() {
        return members().flatMap(member -> member.usage().values().stream());
    }

    private Stream<Member> members() {
        return host.groups().stream().flatMap(group -> host.member(group.name()).stream());
    }

    private void stores() {
        sumOfStores(
                "store.size",
                BYTES,
                "Size of the data files of the running replicas' stores.",
                StoreMetrics::diskBytes);
        sumOfStores("store.memtables", BYTES, "Memory of those stores' unflushed writes.", StoreMetrics::memtableBytes);
        sumOfStores(
                "store.compaction.pending",
                BYTES,
                "Estimated data that waits for compaction in those stores.",
                StoreMetrics::pendingCompactionBytes);
        sumOfStores("store.stalled", null, "Stores that delay or stop writes.", store -> store.isStalled() ? 1 : 0);
    }

    private void sumOfStores(
            String suffix, @Nullable String unit, String description, ToLongFunction<StoreMetrics> value) {
        meters.gauge(name(suffix), unit, description, m -> (double) m.members()
                .flatMap(member -> member.storeMetrics().values().stream())
                .mapToLong(value)
                .sum());
    }

    private void network() {
        PartMeters<HostMeters, Network> network = all.of(HostStatus::network);
        all.of(HostStatus::connectedHosts).gauge("peers", "Other hosts to which a connection is open.", List::size);
        network.gauge("connections", "Open connections to hosts and clients.", Network::connections);
        network.counterOfBytes("sent", "Bytes sent over all connections.", Network::sentBytes);
        network.counterOfBytes("received", "Bytes received over all connections.", Network::receivedBytes);
    }

    private void recovery() {
        PartMeters<HostMeters, RecoveryState> recovery = all.of(HostStatus::recovery);
        recovery.gauge(
                "fenced",
                "1 if the host runs no replicas because its directory or fleet may be a copy, otherwise 0.",
                s -> s.isFenced() ? 1 : 0);
        recovery.gauge(
                "recovery.conflict",
                "1 if moved or recovered hosts run beside their originals, otherwise 0.",
                s -> s.hasConflict() ? 1 : 0);
        recovery.gauge(
                "replicas.fenced",
                "Stopped replicas that the host does not allow to run.",
                RecoveryState::fencedReplicas);
        recovery.gauge(
                "replicas.pending",
                "Fenced replicas that wait for the metadata group to decide, as after a recovery.",
                RecoveryState::pendingReplicas);
        recovery.gauge(
                "replicas.orphaned",
                "Fenced replicas whose cluster has lost its name.",
                RecoveryState::orphanedReplicas);
        recovery.gauge("trash.replicas", "Replicas in the trash.", RecoveryState::trashedReplicas);
        recovery.bytes("trash.size", "Size of the replicas in the trash.", RecoveryState::trashBytes);
        recovery.gauge("fleet.groups.lost", "Groups whose hosts have all been given up.", RecoveryState::lostGroups);
        recovery.gauge("fleet.groups.conflicting", "Names that several clusters claim.", RecoveryState::conflicts);
    }

    private void fleet(FleetGauge gauge) {
        meters.gauge(
                name("fleet." + gauge.name()),
                null,
                gauge.description(),
                m -> m.host.fleet().map(gauge.value()::applyAsLong).orElse(0L));
    }

    private void state(String state, ToLongFunction<Replicas> value) {
        meters.tagged("state", state)
                .gauge(
                        name("replicas"),
                        null,
                        "Replicas by their state tag: starting, running, stopped or failed.",
                        m -> value.applyAsLong(m.status().replicas()));
    }

    private void timer(String name, String description, ToLongFunction<Totals> count, ToLongFunction<Totals> micros) {
        meters.timer(
                name(name),
                description,
                m -> count.applyAsLong(m.status().totals()),
                m -> micros.applyAsLong(m.status().totals()));
    }

    private void slowest(String name, ToLongFunction<HostStatus> micros) {
        meters.timeGauge(
                name(name),
                TimeUnit.MICROSECONDS,
                "The slowest group's 99th percentile over the last minute.",
                m -> micros.applyAsLong(m.status()));
    }

    private static String name(String suffix) {
        return "pando.host." + suffix;
    }
}
