package dev.pando.micrometer;

import dev.pando.Member;
import dev.pando.RegisteredMachine;
import dev.pando.Status;
import dev.pando.Usage;
import dev.pando.Vitals;
import dev.pando.Vitals.Appends;
import dev.pando.Vitals.Elections;
import dev.pando.Vitals.Network;
import dev.pando.Vitals.Storage;
import dev.pando.Vitals.Waiting;
import dev.pando.Vitals.Writes;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/**
 * Exposes a member's metrics to Micrometer: {@code new PandoMetrics(member).bindTo(registry)}.
 * {@code docs/reference/metrics.md} lists the meters and suggests alerts.
 *
 * <p>Every meter has the tags {@code cluster} (the cluster's id), {@code member} (a prefix of the member's id) and
 * {@code group} (the group's name on a host, otherwise 0). Meters about another member, which have values only on the
 * leader, also have the tag {@code peer}. For a host as a whole, use {@link PandoHostMetrics}.
 *
 * <p>The meters reference the member weakly, and are removed from the registry when it stops.
 *
 * @apiNote Application API.
 */
public final class PandoMetrics implements MeterBinder {
    /** The group number of a member that does not run on a host. */
    private static final String ONLY_GROUP = "0";

    private static final boolean HAS_SERVICES = isPresent("dev.pando.service.tools.JsonService");

    private static final Duration DEFAULT_QUERY_WAIT = Duration.ofMillis(500);

    private final Member member;
    private final Tags tags;
    private final Duration queryWait;

    /** Creates meters with the tags {@code cluster}, {@code member} and {@code group}. */
    public PandoMetrics(Member member) {
        this(member, Tags.empty());
    }

    /** @param more tags to add to every meter; a {@code cluster} tag among them replaces the cluster's id */
    public PandoMetrics(Member member, Iterable<Tag> more) {
        this(member, more, DEFAULT_QUERY_WAIT);
    }

    /** @param queryWait how long a scrape waits for a service's counters, before it reports their last values */
    PandoMetrics(Member member, Iterable<Tag> more, Duration queryWait) {
        Objects.requireNonNull(member, "member");
        Objects.requireNonNull(more, "more");
        this.member = member;
        this.queryWait = queryWait;
        this.tags = Tags.of(
                        "cluster",
                        member.status().cluster().toString(),
                        "member",
                        member.self().id().brief(),
                        "group",
                        member.group().orElse(ONLY_GROUP))
                .and(more);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Objects.requireNonNull(registry, "registry");
        Runnable removal = register(registry);
        member.closed().whenComplete((done, cause) -> removal.run());
    }

    /** Registers the meters, and returns what removes them. */
    Runnable register(MeterRegistry registry) {
        MeterSet<Member> meters = new MeterSet<>(registry, member, tags);
        PartMeters<Member, Status> statuses = new PartMeters<>(meters, /* prefix= */ "", Member::status);
        Binding binding = new Binding(meters, statuses, statuses.of(Status::vitals), queryWait);
        binding.consensus();
        binding.log();
        member.options().ifPresent(options -> options.machines().forEach(binding::state));
        binding.latencies();
        binding.traffic();
        if (member.group().isEmpty()) { // a host reports the policy of its replicas
            AccessMeters.register(statuses.of(Status::access), "pando.access.");
        }
        PeerMeters peers = new PeerMeters(registry, member, tags);
        peers.follow(member.roster()); // a scrape may precede the first notification
        Member.Subscription following = member.onRoster(peers::follow);
        return () -> {
            following.close();
            peers.remove();
            meters.remove();
        };
    }

    /** The meters registered with one registry. */
    private record Binding(
            MeterSet<Member> meters,
            PartMeters<Member, Status> statuses,
            PartMeters<Member, Vitals> vitals,
            Duration queryWait) {
        void consensus() {
            statuses.gauge("pando.term", "The latest term that the member has seen.", Status::term);
            statuses.gauge("pando.leading", "1 if the member is the leader, otherwise 0.", PandoMetrics::isLeading);
            statuses.gauge(
                    "pando.available",
                    "1 if, as far as the member knows, the cluster can commit appends, otherwise 0.",
                    status -> status.canCommit() ? 1 : 0);
            meters.gauge(
                    "pando.ready",
                    null,
                    "1 if the member can serve commands and reads, otherwise 0.",
                    m -> m.readiness().isReady() ? 1 : 0);
            meters.gauge(
                    "pando.witness",
                    null,
                    "1 if the member is a witness, otherwise 0.",
                    m -> m.self().isWitness() ? 1 : 0);
            meters.gauge(
                    "pando.voters",
                    null,
                    "Number of voters in the cluster.",
                    m -> m.roster().voters().size());
            statuses.gauge(
                    "pando.spare.voters",
                    "Number of voters that can fail without losing the quorum.",
                    Status::spareVoters);
            PartMeters<Member, Elections> elections = vitals.of(Vitals::elections);
            elections.counter("pando.elections", "Elections that the member has started.", Elections::begun);
            elections.counter(
                    "pando.leader.changes", "Leader changes that the member has observed.", Elections::leaders);
            statuses.gauge(
                    "pando.machines.halted",
                    "1 if any state machine is halted on the member, otherwise 0.",
                    status ->
                            status.machines().filter(m -> m.haltedIndex() != 0).isPresent() ? 1 : 0);
            vitals.gauge(
                    "pando.machines.diverged",
                    "State machines that are under an alarm, because their results have differed.",
                    Vitals::divergedMachines);
            statuses.gauge(
                    "pando.alarms",
                    "Alarms that wait for an operator.",
                    status -> status.alarms().size());
            vitals.gauge(
                    "pando.machines.partly.compared",
                    "State machines whose results are compared only in part with another member's.",
                    Vitals::partlyComparedMachines);
            meters.timeGauge(
                    "pando.archive.lag",
                    TimeUnit.MILLISECONDS,
                    "Age of the oldest committed entry that is not archived; 0 if there is none, or no archive.",
                    m -> Math.max(0, m.status().vitals().archive().lagMs()));
            for (Status.Failure.Kind kind : Status.Failure.Kind.values()) {
                failing(kind);
            }
        }

        private void failing(Status.Failure.Kind kind) {
            meters.tagged("kind", kind.label())
                    .gauge(
                            "pando.failing",
                            null,
                            "1 while the member has an ongoing failure of the kind tag, such as snapshot; otherwise 0.",
                            m -> m.status().ownFailures().stream()
                                    .filter(failure -> failure.kind() == kind)
                                    .count());
        }

        void log() {
            statuses.gauge("pando.log.last", "Index of the last entry in the member's log.", Status::lastIndex);
            statuses.gauge("pando.log.committed", "Highest log index known to be committed.", Status::commitIndex);
            statuses.gauge(
                    "pando.log.applied",
                    "Highest log index delivered to sessions and listeners.",
                    Status::appliedIndex);
            PartMeters<Member, Storage> storage = vitals.of(Vitals::storage);
            storage.gauge("pando.log.first", "Index of the first entry that is still stored.", Storage::firstIndex);
            storage.bytes("pando.log.size", "Size of the log on disk.", Storage::logBytes);
            storage.gauge("pando.snapshot.index", "Last log index that the snapshot covers.", Storage::snapshotIndex);
            storage.bytes("pando.snapshot.size", "Size of the snapshot on disk.", Storage::snapshotBytes);
            storage.counter("pando.snapshots.taken", "Snapshots that the member has taken.", Storage::snapshotsTaken);
            storage.counter(
                    "pando.snapshots.received",
                    "Snapshots received from other members and installed.",
                    Storage::snapshotsReceived);
            storage.counterOfBytes(
                    "pando.scrubbed", "Bytes read by the background scan for corruption.", Storage::scrubbedBytes);
            storage.counter(
                    "pando.repairs", "Repairs of corrupt data on disk while the member was running.", Storage::repairs);
        }

        void state(RegisteredMachine<?, ?> registered) {
            String machine = registered.type().name();
            if (registered.hasDirectory()) {
                new StoreMeters(meters, machine).register();
            }
            if (HAS_SERVICES) {
                ServiceMeters.register(meters, registered, queryWait);
            }
            usage(
                    "pando.state.size",
                    "Estimated heap size of the state machine given by the machine tag.",
                    machine,
                    usage -> (double) usage.bytes());
            usage(
                    "pando.state.quota",
                    "Quota of that state machine; infinite if it has none.",
                    machine,
                    usage -> usage.quotaBytes() == Usage.UNLIMITED
                            ? Double.POSITIVE_INFINITY
                            : (double) usage.quotaBytes());
        }

        /** The value is NaN if the state machine does not report its usage. */
        private void usage(String name, String description, String machine, ToDoubleFunction<Usage> value) {
            meters.tagged("machine", machine).gauge(name, "bytes", description, m -> {
                Usage usage = m.usage().get(machine);
                return usage == null ? Double.NaN : value.applyAsDouble(usage);
            });
        }

        void latencies() {
            timer(
                    "pando.commit",
                    "Time from appending entries to the leader's log until they are committed.",
                    v -> v.appends().commit());
            timer(
                    "pando.sync",
                    "Duration of log writes, including fsync.",
                    v -> v.writes().sync());
        }

        void traffic() {
            PartMeters<Member, Appends> appends = vitals.of(Vitals::appends);
            appends.counter("pando.appends", "Committed application entries.", Appends::count);
            appends.counterOfBytes(
                    "pando.appended", "Bytes of committed application entries, with headers.", Appends::bytes);
            vitals.of(Vitals::writes)
                    .counterOfBytes("pando.written", "Bytes of entries written to the log on disk.", Writes::bytes);
            PartMeters<Member, Network> network = vitals.of(Vitals::network);
            network.gauge("pando.connections", "Open connections to members and clients.", Network::connections);
            network.counterOfBytes("pando.sent", "Bytes sent over all connections.", Network::sentBytes);
            network.counterOfBytes("pando.received", "Bytes received over all connections.", Network::receivedBytes);
            PartMeters<Member, Waiting> waiting = vitals.of(Vitals::waiting);
            waiting.gauge(
                    "pando.waiting.appends", "Appends by local callers that are still in flight.", Waiting::appends);
            waiting.gauge(
                    "pando.waiting.commit",
                    "Log entries that are not yet known to be committed.",
                    Waiting::uncommitted);
            waiting.gauge("pando.waiting.apply", "Committed entries that are not yet applied.", Waiting::unapplied);
        }

        /**
         * Registers a timer with the count and total time since startup, and gauges for recent percentiles, which a
         * registry could not derive from those totals.
         */
        private void timer(String name, String description, Function<Vitals, Vitals.Latency> latency) {
            meters.timer(
                    name,
                    description,
                    m -> latency.apply(m.status().vitals()).count(),
                    m -> latency.apply(m.status().vitals()).totalMicros());
            percentile(name, "0.5", latency, Vitals.Latency::p50Micros);
            percentile(name, "0.99", latency, Vitals.Latency::p99Micros);
            percentile(name, "1", latency, Vitals.Latency::maxMicros);
        }

        private void percentile(
                String name,
                String phi,
                Function<Vitals, Vitals.Latency> latency,
                ToLongFunction<Vitals.Latency> value) {
            meters.tagged("phi", phi)
                    .timeGauge(
                            name + ".recent",
                            TimeUnit.MICROSECONDS,
                            "Latency over the last minute, at the quantile given by the phi tag.",
                            m -> value.applyAsLong(latency.apply(m.status().vitals())));
        }
    }

    private static boolean isPresent(String className) {
        try {
            Class.forName(className, /* initialize= */ false, PandoMetrics.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    private static int isLeading(Status status) {
        return status.leader().filter(status.self()::equals).isPresent() ? 1 : 0;
    }
}
