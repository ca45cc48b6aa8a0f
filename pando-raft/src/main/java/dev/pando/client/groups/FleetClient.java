package dev.pando.client.groups;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.AccessDeniedException;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.OverloadedException;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.host.fleet.plan.CreationPlan;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.NoResponseException;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.fleet.survey.Census;
import dev.pando.host.fleet.survey.Survey;
import dev.pando.host.fleet.survey.Surveyor;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.Timeouts;
import dev.pando.internal.loop.Async;
import dev.pando.internal.loop.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The non-blocking part of {@link RemoteGroups}, which also runs in the simulator. Any thread may call it. */
public final class FleetClient {
    /** How long a change is retried, in election timeouts and at least, unless the client's timeout is shorter. */
    private static final int RETRY_ELECTIONS = 12;

    private static final long MIN_RETRY_NANOS = 10_000_000_000L;

    final HostAccess hosts;
    final List<String> given;
    final Async async;
    final long timeoutNanos;
    final RandomGenerator ids;

    private final Supplier<List<String>> learned;

    // Used on the loop.
    private List<String> fleetHosts = List.of();
    private long electionNanos;

    /** @param learned returns the hosts to ask if none of the given ones responds */
    public FleetClient(
            HostAccess hosts,
            EventLoop loop,
            List<String> given,
            Supplier<List<String>> learned,
            Duration timeout,
            RandomGenerator ids) {
        this.ids = ids;
        this.hosts = hosts;
        this.async = new Async(loop);
        this.given = given;
        this.learned = learned;
        this.timeoutNanos = Timeouts.toNanos(timeout);
    }

    /** Returns the commands that repair a fleet. */
    public FleetRepairs repairs() {
        return new FleetRepairs(this);
    }

    /** Finds the given hosts and, if {@code all}, every host that they know; otherwise only those near standalone ones. */
    public CompletableFuture<Census> census(List<String> more, boolean all) {
        return hosts.run(() -> find(more, all));
    }

    private CompletableFuture<Census> find(List<String> more, boolean all) {
        Predicate<HostInfo> follows = host -> all || !host.hasFleet();
        return Census.take(hosts, given, follows)
                .thenCompose(census -> census.ask(more))
                .thenCompose(first -> !first.found().isEmpty()
                        ? completedFuture(first)
                        : Census.take(
                                        hosts,
                                        (fleetHosts.isEmpty() ? learned.get() : fleetHosts)
                                                .stream()
                                                        .filter(host -> !given.contains(host))
                                                        .toList(),
                                        follows)
                                .thenApply(second -> {
                                    if (second.found().isEmpty()) {
                                        first.requireNoDenial();
                                        second.requireNoDenial();
                                        throw new NoLeaderException(String.join(
                                                        " ", first.failures().values()) + " Retry when a host is up.");
                                    }
                                    return second;
                                }))
                .thenApply(census -> {
                    HostInfo anchor =
                            Formation.anchor(census).orElse(census.found().get(0));
                    fleetHosts = Stream.concat(
                                    Stream.of(census.route(anchor.address())),
                                    anchor.neighbours().stream()
                                            .map(census::route)
                                            .sorted(Comparator.comparing(census.failures()::containsKey)))
                            .distinct()
                            .toList();
                    electionNanos = anchor.electionTimeoutMs() * 1_000_000L;
                    return census;
                });
    }

    /** Surveys the named groups, or all. This needs neither a fleet nor its quorum. */
    public CompletableFuture<Survey> survey(List<String> more, Set<String> names) {
        AtomicInteger attempts = new AtomicInteger();
        return hosts.run(() -> async.retry(
                () -> find(more, true).thenCompose(census -> {
                    attempts.incrementAndGet();
                    return Formation.anchor(census)
                            .map(anchor -> Surveyor.directory(census, anchor)
                                    .thenCompose(directory -> Surveyor.survey(census, directory, names)))
                            .orElseGet(() -> Surveyor.survey(census, null, names));
                }),
                failure -> {
                    int attempt = attempts.getAndIncrement(); // retries once, if the host with the directory has failed
                    return attempt == 1 && !(failure instanceof AccessDeniedException);
                }));
    }

    /** Brings the given hosts, and any more, into one fleet. See {@link Formation#advance}. */
    public CompletableFuture<List<HostInfo>> enrol(List<String> more, boolean excusesDead) {
        Enrolling progress = new Enrolling();
        return hosts.run(() -> async.retry(
                () -> find(more, false).thenCompose(census -> progress.advance(census, excusesDead)),
                progress::mayRetry));
    }

    /** Times an enrolment from its last progress, because a busy or cold host takes long for each step. */
    private final class Enrolling {
        private final Set<String> statesSeen = new HashSet<>();
        private long progressNanos;

        /** Decided before each step, because a slow step may have made progress. */
        private boolean hasTimeLeft;

        private long limitNanos;

        CompletableFuture<List<HostInfo>> advance(Census census, boolean excusesDead) {
            if (statesSeen.addAll(census.found().stream()
                    .map(host -> host.address() + host.fleet() + host.isEnrolled() + host.hasQuorum())
                    .toList())) {
                progressNanos = async.loop().nanoTime();
            }
            boolean isBusy = census.found().stream().anyMatch(HostInfo::hasQuorum)
                    && census.found().stream()
                            .anyMatch(host -> !host.isEnrolled()
                                    && (host.problem().isEmpty()
                                            || host.problem().equals(HostInfo.ENTERING)));
            long limit = isBusy ? Math.max(timeoutNanos, 3 * MIN_RETRY_NANOS) : retryNanos();
            CompletableFuture<List<HostInfo>> step =
                    new Formation(census).advance(excusesDead, elapsed(progressNanos) > limit / 2);
            limitNanos = limit;
            hasTimeLeft = elapsed(progressNanos) < limit;
            return step;
        }

        boolean mayRetry(RuntimeException failure) {
            boolean isInTime = hasTimeLeft || (limitNanos > 0 && elapsed(progressNanos) < limitNanos);
            hasTimeLeft = false;
            return isInTime && Hosts.isTransient(failure);
        }
    }

    /**
     * Returns whether an ensure has nothing to do, in the cases in which recording it would fail or do harm: without a
     * quorum; on full disks, whose last space is needed for deletions; and if it would take in another fleet or its groups.
     */
    public CompletableFuture<Boolean> maySkip(Goal ensure) {
        return census(List.of(), false).thenCompose(census -> {
            List<HostInfo> found = census.found();
            long fleets = found.stream()
                    .filter(host -> host.hasFleet() || host.replicas() > 0)
                    .map(HostInfo::fleet)
                    .distinct()
                    .count();
            boolean isCostly = fleets > 1
                    || found.stream().noneMatch(HostInfo::hasQuorum)
                    || found.stream().anyMatch(host -> host.condition().equals("full"));
            return isCostly ? isComplete(ensure) : completedFuture(false);
        });
    }

    /** Returns whether the groups of an ensure exist, with enough voters. */
    public CompletableFuture<Boolean> isComplete(Goal ensure) {
        return survey(List.of(), ensure.names()).thenApply(survey -> ensure.names().stream()
                .allMatch(name -> CreationPlan.isComplete(ensure, survey, name)));
    }

    /** Commits a command, after {@link #enrol}. Returns false if what it was to remove or cancel was gone. */
    public CompletableFuture<Boolean> commit(Command.OfClient command) {
        return hosts.run(() -> callAny(new Request.Commit(command), retryNanos()));
    }

    /** Returns an operation once it has changed, or after a second. */
    public CompletableFuture<Request.Update> follow(Request.Follow request) {
        return hosts.run(() -> callAny(request, timeoutNanos));
    }

    /** Implements {@link dev.pando.Groups#rebuildFleet}. */
    public CompletableFuture<List<HostInfo>> rebuild() {
        return hosts.run(() -> find(List.of(), true).thenCompose(census -> {
            census.requireNoDenial();
            ClusterId lost = Formation.anchor(census)
                    .filter(HostInfo::hasFleet)
                    .orElseThrow(() -> new NotDoneException("The hosts have no fleet to rebuild."))
                    .fleet();
            List<HostInfo> members = census.found().stream()
                    .filter(host -> host.fleet().equals(lost) && !host.details().isCopy())
                    .toList();
            if (members.isEmpty()) {
                throw new NotDoneException(
                        Formation.anchor(census).orElseThrow().problem());
            }
            return Async.<HostInfo, Request.Directory>forAll(
                            members, host -> census.call(host, new Request.Read("", 0)))
                    .thenCompose(reads -> {
                        if (reads.stream().anyMatch(Request.Directory::isCurrent)) {
                            throw new NotDoneException(MetadataGroup.HAS_QUORUM);
                        }
                        return census.bootstrap(lost);
                    })
                    .thenCompose(done -> enrol(
                            members.stream()
                                    .map(host -> census.route(host.address()))
                                    .toList(),
                            true));
        }));
    }

    /** Tries one host of the fleet after another. The error is that of a host that responded, if any did. */
    private <T> CompletableFuture<T> callAny(Request<T> request, long limitNanos) {
        long startNanos = async.loop().nanoTime();
        List<String> order = new ArrayList<>(fleetHosts);
        List<RuntimeException> failures = new ArrayList<>();
        return async.retry(() -> hosts.call(order.get(0), request), failure -> {
                    failures.add(failure);
                    Collections.rotate(order, -1);
                    return Hosts.isTransient(failure)
                            && elapsed(startNanos)
                                    < (failure instanceof OverloadedException ? timeoutNanos : limitNanos);
                })
                .handle((response, failure) -> {
                    if (failure == null) {
                        if (!failures.isEmpty()) {
                            fleetHosts = order;
                        }
                        return response;
                    }
                    boolean mayBeAccepted = request instanceof Request.Commit
                            && failures.stream().anyMatch(OutcomeUnknownException.class::isInstance);
                    if (mayBeAccepted && Failures.unchecked(failure) instanceof AccessDeniedException denial) {
                        throw Hosts.deniedRetry(denial);
                    }
                    throw Collections.max(
                            failures,
                            Comparator.<RuntimeException, Boolean>comparing(each -> !Hosts.isTransient(each))
                                    .thenComparing(OutcomeUnknownException.class::isInstance)
                                    .thenComparing(each -> !(each.getCause() instanceof NoResponseException)));
                });
    }

    private long retryNanos() {
        return Math.min(timeoutNanos, Math.max(MIN_RETRY_NANOS, RETRY_ELECTIONS * electionNanos));
    }

    long elapsed(long sinceNanos) {
        return async.loop().nanoTime() - sinceNanos;
    }
}
