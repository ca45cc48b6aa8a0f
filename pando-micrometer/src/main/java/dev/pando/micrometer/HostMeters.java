package dev.pando.micrometer;

import dev.pando.Host;
import dev.pando.HostStatus;
import dev.pando.HostStatus.Conditions;
import dev.pando.HostStatus.Replicas;
import dev.pando.HostStatus.Totals;
import dev.pando.Member;
import dev.pando.StoreMetrics;
import dev.pando.Usage;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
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

    // Guarded by this.
    private @Nullable HostStatus status;
    private long readNanos;

    HostMeters(MeterRegistry registry, Host host, Tags tags) {
        this.registry = registry;
        this.host = host;
        this.meters = new MeterSet<>(registry, this, tags);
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
        AccessMeters.register(meters, name("access."), m -> m.status().access());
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
        gauge(
                "replicas.limit",
                null,
                "Most replicas that the host accepts.",
                s -> s.replicas().limit());
        total("elections", null, "Elections that the replicas have started.", Totals::elections);
        total("leader.changes", null, "Leader changes that the replicas have observed.", Totals::leaderChanges);
    }

    private void conditions() {
        condition("leaders", "Replicas that lead their group.", Conditions::leading);
        condition(
                "leaders.degraded",
                "Leaders with a member that is unreachable, stalled, repairing or unhealthy.",
                Conditions::degraded);
        condition(
                "leaders.without.spare",
                "Leaders of three or more voters that would lose the quorum with one more failure.",
                Conditions::withoutSpare);
        condition(
                "replicas.quiescent",
                "Replicas that have stopped ticking because their group is idle.",
                Conditions::quiescent);
        condition("replicas.leaderless", "Running replicas that know of no leader.", Conditions::leaderless);
        condition(
                "replicas.unavailable",
                "Running replicas that reach no leader with a quorum.",
                Conditions::unavailable);
        condition(
                "replicas.unready",
                "Running replicas that cannot serve commands and reads, for any reason.",
                Conditions::unready);
        condition("replicas.halted", "Replicas with a halted state machine.", Conditions::halted);
        condition(
                "replicas.diverged",
                "Replicas whose command results have differed from those of a current member.",
                Conditions::diverged);
        condition(
                "replicas.partly.compared",
                "Replicas whose command results are compared only in part with another member's.",
                Conditions::partlyCompared);
        condition(
                "replicas.failing",
                "Replicas with an ongoing failure, such as failing snapshots.",
                Conditions::failing);
    }

    private void entries() {
        total("appends", null, "Committed application entries that reached the replicas.", Totals::appends);
        total("appended", BYTES, "Size of the committed application entries.", Totals::appendedBytes);
        timer(
                "commit",
                "Time from appending entries to a leader's log until they are committed.",
                Totals::commits,
                Totals::commitMicros);
        slowest("commit.slowest", s -> s.worst().commitP99Micros());
        gauge(
                "worst.lag",
                null,
                "Most entries by which a member lags behind a leader on this host.",
                s -> s.worst().lag());
        gauge(
                "worst.unapplied",
                null,
                "Most committed entries that a replica has yet to apply.",
                s -> s.worst().unapplied());
    }

    private void storage() {
        timer("sync", "Duration of the replicas' log writes, including fsync.", Totals::syncs, Totals::syncMicros);
        slowest("sync.slowest", s -> s.worst().syncP99Micros());
        total("written", BYTES, "Bytes of entries written to the replicas' logs.", Totals::writtenBytes);
        gauge(
                "disk.stalled",
                null,
                "1 if a write has waited for more than half an election timeout, otherwise 0.",
                s -> s.storage().isStalled() ? 1 : 0);
        counter(
                "journal.commits",
                null,
                "Batches written to the journal, each with one fsync.",
                s -> s.storage().journalCommits());
        counter(
                "journal.written",
                BYTES,
                "Bytes written to the journal.",
                s -> s.storage().journalBytes());
        counter(
                "journal.checkpoints",
                null,
                "Checkpoints, which fsync the replicas' files to free journal space.",
                s -> s.storage().checkpoints());
        gauge(
                "log.size",
                BYTES,
                "Size of the running replicas' logs.",
                s -> s.storage().logBytes());
        gauge(
                "snapshot.size",
                BYTES,
                "Size of the running replicas' snapshots.",
                s -> s.storage().snapshotBytes());
        total("snapshots.taken", null, "Snapshots that the replicas have taken.", Totals::snapshotsTaken);
        total(
                "snapshots.received",
                null,
                "Snapshots received from other hosts and installed.",
                Totals::snapshotsReceived);
        total("scrubbed", BYTES, "Bytes read by the background scan for corruption.", Totals::scrubbedBytes);
        total("repairs", null, "Repairs of corrupt data on disk while a replica was running.", Totals::repairs);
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
        gauge(
                "peers",
                null,
                "Other hosts to which a connection is open.",
                s -> s.connectedHosts().size());
        gauge(
                "connections",
                null,
                "Open connections to hosts and clients.",
                s -> s.network().connections());
        counter(
                "sent",
                BYTES,
                "Bytes sent over all connections.",
                s -> s.network().sentBytes());
        counter(
                "received",
                BYTES,
                "Bytes received over all connections.",
                s -> s.network().receivedBytes());
    }

    private void recovery() {
        gauge(
                "fenced",
                null,
                "1 if the host runs no replicas because its directory or fleet may be a copy, otherwise 0.",
                s -> s.recovery().isFenced() ? 1 : 0);
        gauge(
                "recovery.conflict",
                null,
                "1 if moved or recovered hosts run beside their originals, otherwise 0.",
                s -> s.recovery().hasConflict() ? 1 : 0);
        gauge(
                "replicas.fenced",
                null,
                "Stopped replicas that the host does not allow to run.",
                s -> s.recovery().fencedReplicas());
        gauge(
                "replicas.pending",
                null,
                "Fenced replicas that wait for the metadata group to decide, as after a recovery.",
                s -> s.recovery().pendingReplicas());
        gauge(
                "replicas.orphaned",
                null,
                "Fenced replicas whose cluster has lost its name.",
                s -> s.recovery().orphanedReplicas());
        gauge(
                "trash.replicas",
                null,
                "Replicas in the trash.",
                s -> s.recovery().trashedReplicas());
        gauge(
                "trash.size",
                BYTES,
                "Size of the replicas in the trash.",
                s -> s.recovery().trashBytes());
        gauge(
                "fleet.groups.lost",
                null,
                "Groups whose hosts have all been given up.",
                s -> s.recovery().lostGroups());
        gauge(
                "fleet.groups.conflicting",
                null,
                "Names that several clusters claim.",
                s -> s.recovery().conflicts());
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

    private void condition(String name, String description, ToLongFunction<Conditions> value) {
        gauge(name, null, description, s -> value.applyAsLong(s.conditions()));
    }

    private void gauge(String name, @Nullable String unit, String description, ToLongFunction<HostStatus> value) {
        meters.gauge(name(name), unit, description, m -> value.applyAsLong(m.status()));
    }

    private void total(String name, @Nullable String unit, String description, ToLongFunction<Totals> value) {
        counter(name, unit, description, s -> value.applyAsLong(s.totals()));
    }

    private void counter(String name, @Nullable String unit, String description, ToLongFunction<HostStatus> value) {
        meters.counter(name(name), unit, description, m -> value.applyAsLong(m.status()));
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
