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
import dev.pando.host.fleet.metadata.HostConditions;
import dev.pando.host.fleet.plan.CreationPlan;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.NoResponseException;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.fleet.survey.Census;
import dev.pando.host.fleet.survey.MetadataSplit;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A client's requests to a fleet: it finds the hosts, enrols them, commits commands and follows operations. The
 * {@linkplain dev.pando.client.groups package description} defines these terms.
 *
 * <p>This is the non-blocking part of {@link RemoteGroups}, so it also runs in the simulator. Any thread may call the
 * public methods, which move to the client's loop through {@code hosts.run}.
 *
 * <p>A <em>fleet</em> is a set of hosts that share replicated metadata. A host is <em>enrolled</em> once that lists it
 * and its replicas. A {@link Census} finds the hosts that respond, and its <em>anchor</em> is the host that represents
 * the fleet.
 */
public final class FleetClient {
    /** How long a change is retried, in election timeouts. See {@link #retryNanos}. */
    private static final int RETRY_ELECTIONS = 12;

    private static final long MIN_RETRY_NANOS = 10_000_000_000L;

    /** The shortest wait for a host that is entering a working fleet, and reports no obstacle. */
    private static final long MIN_BUSY_HOST_NANOS = 3 * MIN_RETRY_NANOS;

    /** Ranks failures. A permanent one tells the caller most, then an unknown outcome, then any host's response. */
    private static final Comparator<RuntimeException> BY_SIGNIFICANCE = Comparator.<RuntimeException, Boolean>comparing(
                    failure -> !Hosts.isTransient(failure))
            .thenComparing(OutcomeUnknownException.class::isInstance)
            .thenComparing(failure -> !(failure.getCause() instanceof NoResponseException));

    final HostAccess hosts;

    /** The addresses with which the application has connected. */
    final List<String> given;

    final Async async;
    final long timeoutNanos;
    final RandomGenerator ids;

    private final Supplier<List<String>> learned;

    /** The fleet's hosts as of the last census, in the order in which to try them. Used on the loop. */
    private List<String> fleetHosts = List.of();

    /** The hosts' election timeout as of the last census. Used on the loop. */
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

    /** Returns the commands that decide between an old and a new side. */
    public SideDecisions sides() {
        return new SideDecisions(this);
    }

    /**
     * Finds the hosts at the given addresses.
     *
     * @param more further addresses to ask
     * @param all whether to ask the neighbours of every host too, or only those of hosts without a fleet
     */
    public CompletableFuture<Census> census(List<String> more, boolean all) {
        return hosts.run(() -> find(more, all));
    }

    private CompletableFuture<Census> find(List<String> more, boolean all) {
        Predicate<HostInfo> asksNeighbours = host -> all || !host.hasFleet();
        return Census.take(hosts, given, asksNeighbours)
                .thenCompose(census -> census.ask(more))
                .thenCompose(census -> tryOtherHostsIfEmpty(census, asksNeighbours))
                .thenApply(census -> {
                    rememberFleet(census);
                    return census;
                });
    }

    private CompletableFuture<Census> tryOtherHostsIfEmpty(Census first, Predicate<HostInfo> asksNeighbours) {
        if (!first.found().isEmpty()) {
            return completedFuture(first);
        }
        List<String> remembered = fleetHosts.isEmpty() ? learned.get() : fleetHosts;
        List<String> untried =
                remembered.stream().filter(host -> !given.contains(host)).toList();
        return Census.take(hosts, untried, asksNeighbours).thenApply(second -> {
            if (second.found().isEmpty()) {
                first.requireNoDenial();
                second.requireNoDenial();
                throw new NoLeaderException(String.join(" ", first.failures().values()) + " Retry when a host is up.");
            }
            return second;
        });
    }

    /** Puts the anchor first, and the hosts that did not respond last. */
    private void rememberFleet(Census census) {
        HostInfo anchor = Formation.anchor(census).orElse(census.found().get(0));
        Stream<String> neighbours = anchor.neighbours().stream()
                .map(census::route)
                .sorted(Comparator.comparing(census.failures()::containsKey));
        fleetHosts = Stream.concat(Stream.of(census.route(anchor.address())), neighbours)
                .distinct()
                .toList();
        electionNanos = anchor.electionTimeoutMs() * 1_000_000L;
    }

    /**
     * Surveys the named groups, or all if none is named. This needs neither a fleet nor its quorum.
     *
     * <p>The host that supplies the directory may fail just after the census. A survey that fails after a successful
     * census is therefore retried once.
     */
    public CompletableFuture<Survey> survey(List<String> more, Set<String> names) {
        AtomicBoolean hasFoundHosts = new AtomicBoolean();
        AtomicBoolean hasFailed = new AtomicBoolean();
        Supplier<CompletableFuture<Survey>> attempt =
                () -> find(more, /* all= */ true).thenCompose(census -> {
                    hasFoundHosts.set(true);
                    return surveyHosts(census, names);
                });
        Predicate<RuntimeException> mayRetry = failure -> {
            boolean hasFailedBefore = hasFailed.getAndSet(true);
            return hasFoundHosts.get() && !hasFailedBefore && !(failure instanceof AccessDeniedException);
        };
        return hosts.run(() -> async.retry(attempt, mayRetry));
    }

    private static CompletableFuture<Survey> surveyHosts(Census census, Set<String> names) {
        HostInfo anchor = Formation.anchor(census).orElse(null);
        if (anchor == null) {
            return Surveyor.survey(census, null, names); // standalone hosts have no directory
        }
        return Surveyor.directory(census, anchor).thenCompose(directory -> Surveyor.survey(census, directory, names));
    }

    /**
     * Brings the given hosts, and those in {@code more}, into one fleet. Repeats {@link Formation#advance} until all
     * are enrolled, and returns the fleet's hosts that responded.
     *
     * @param excusesDead whether a fleet may form although hosts do not respond
     */
    public CompletableFuture<List<HostInfo>> enrol(List<String> more, boolean excusesDead) {
        Enrolling progress = new Enrolling();
        Supplier<CompletableFuture<List<HostInfo>>> attempt =
                () -> find(more, /* all= */ false).thenCompose(census -> progress.advance(census, excusesDead));
        return hosts.run(() -> async.retry(attempt, progress::mayRetry));
    }

    /**
     * The timeout of one {@link #enrol} call. A busy or cold host takes long for each step, so the timeout restarts
     * whenever a host reaches a new state.
     */
    private final class Enrolling {
        private final Set<String> statesSeen = new HashSet<>();
        private long progressNanos;

        /** Whether the current step began in time. It may then be retried however long it takes. */
        private boolean hasTimeLeft;

        /** The time allowed since the last progress; 0 until the first step has begun. */
        private long limitNanos;

        CompletableFuture<List<HostInfo>> advance(Census census, boolean excusesDead) {
            List<String> states = census.found().stream()
                    .map(host -> host.address() + host.fleet() + host.isEnrolled() + host.hasQuorum())
                    .toList();
            boolean hasProgressed = statesSeen.addAll(states);
            if (hasProgressed) {
                progressNanos = async.loop().nanoTime();
            }
            boolean hasQuorum = census.found().stream().anyMatch(HostInfo::hasQuorum);
            boolean isBusy = hasQuorum && census.found().stream().anyMatch(FleetClient::isEnteringUnhindered);
            long limit = isBusy ? Math.max(timeoutNanos, MIN_BUSY_HOST_NANOS) : retryNanos();
            // After half the time, go on without the hosts that have entered the fleet but are not enrolled.
            boolean isOverdue = elapsed(progressNanos) > limit / 2;
            CompletableFuture<List<HostInfo>> step = new Formation(census).advance(excusesDead, isOverdue);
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

    private static boolean isEnteringUnhindered(HostInfo host) {
        boolean hasNoObstacle = host.problem().isEmpty() || host.problem().equals(HostInfo.ENTERING);
        return !host.isEnrolled() && hasNoObstacle;
    }

    /**
     * Returns whether an <em>ensure</em>, which creates the named groups unless they exist, need not be submitted.
     *
     * <p>An ensure is normally submitted even if it has nothing to do. It is skipped only if its groups are complete,
     * and submitting it would fail or do harm.
     */
    public CompletableFuture<Boolean> maySkip(Goal ensure) {
        return census(List.of(), /* all= */ false).thenCompose(census -> {
            if (isSubmittingHarmful(census.found())) {
                return isComplete(ensure);
            }
            return completedFuture(false);
        });
    }

    private static boolean isSubmittingHarmful(List<HostInfo> found) {
        // Standalone hosts that have groups count as one more fleet.
        long fleets = found.stream()
                .filter(host -> host.hasFleet() || host.replicas() > 0)
                .map(HostInfo::fleet)
                .distinct()
                .count();
        boolean wouldMerge = fleets > 1;
        boolean lacksQuorum = found.stream().noneMatch(HostInfo::hasQuorum);
        // The last space on a full disk is needed to record deletions.
        boolean hasFullHost = found.stream().anyMatch(host -> host.condition().equals(HostConditions.FULL));
        return wouldMerge || lacksQuorum || hasFullHost;
    }

    /** Returns whether the groups of an ensure exist, with enough voters. */
    public CompletableFuture<Boolean> isComplete(Goal ensure) {
        return survey(List.of(), ensure.names())
                .thenApply(survey ->
                        ensure.names().stream().allMatch(name -> CreationPlan.isComplete(ensure, survey, name)));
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
        return rebuild(/* givesUpOld= */ false);
    }

    /** Implements {@link dev.pando.Groups#rebuildFleetAndGiveUpOld} too. */
    public CompletableFuture<List<HostInfo>> rebuild(boolean givesUpOld) {
        return hosts.run(() -> find(List.of(), /* all= */ true).thenCompose(census -> rebuildFrom(census, givesUpOld)));
    }

    private CompletableFuture<List<HostInfo>> rebuildFrom(Census census, boolean givesUpOld) {
        census.requireNoDenial();
        HostInfo anchor = Formation.anchor(census)
                .filter(HostInfo::hasFleet)
                .orElseThrow(() -> new NotDoneException("The hosts have no fleet to rebuild."));
        ClusterId lost = anchor.fleet();
        List<HostInfo> survivors = census.found().stream()
                .filter(host -> host.fleet().equals(lost) && !host.details().isCopy())
                .toList();
        if (survivors.isEmpty()) {
            throw new NotDoneException(anchor.problem());
        }
        List<String> addresses =
                survivors.stream().map(host -> census.route(host.address())).toList();
        // Asks for no groups. The response is current only if a quorum has confirmed the read.
        Request.Read quorumCheck = new Request.Read(/* after= */ "", /* limit= */ 0);
        return Async.<HostInfo, Request.Directory>forAll(survivors, host -> census.call(host, quorumCheck))
                .thenCompose(reads -> {
                    boolean hasQuorum = reads.stream().anyMatch(Request.Directory::isCurrent);
                    return hasQuorum ? MetadataSplit.require(census, lost) : completedFuture(true);
                })
                .thenCompose(checked -> SideDecisions.declare(census, givesUpOld ? survivors : List.of()))
                .thenCompose(done -> census.bootstrap(lost))
                .thenCompose(done -> enrol(addresses, /* excusesDead= */ true))
                .thenCompose(members -> {
                    if (!givesUpOld) {
                        return completedFuture(members);
                    }
                    // A host that another caller asked first may have rebuilt without the declaration.
                    return SideDecisions.confirmRebuild(census, members.get(0)).thenApply(done -> members);
                });
    }

    /** Sends a request to one host of the fleet after another, until one succeeds or the time is up. */
    private <T> CompletableFuture<T> callAny(Request<T> request, long limitNanos) {
        long startNanos = async.loop().nanoTime();
        List<String> order = new ArrayList<>(fleetHosts);
        List<RuntimeException> failures = new ArrayList<>();
        Predicate<RuntimeException> moveToNextHost = failure -> {
            failures.add(failure);
            Collections.rotate(order, -1);
            long allowedNanos = failure instanceof OverloadedException ? timeoutNanos : limitNanos;
            return Hosts.isTransient(failure) && elapsed(startNanos) < allowedNanos;
        };
        CompletableFuture<T> outcome = async.retry(() -> hosts.call(order.get(0), request), moveToNextHost);
        return outcome.handle((response, failure) -> {
            if (failure != null) {
                throw failureToReport(request, failure, failures);
            }
            if (!failures.isEmpty()) {
                fleetHosts = order; // the next call starts with the host that has responded
            }
            return response;
        });
    }

    private static RuntimeException failureToReport(
            Request<?> request, Throwable last, List<RuntimeException> failures) {
        boolean mayBeAccepted = request instanceof Request.Commit
                && failures.stream().anyMatch(OutcomeUnknownException.class::isInstance);
        if (mayBeAccepted && Failures.unchecked(last) instanceof AccessDeniedException denial) {
            return Hosts.deniedRetry(denial); // a plain denial would claim that nothing has changed
        }
        return Collections.max(failures, BY_SIGNIFICANCE);
    }

    /** Returns how long a change is retried, which is never longer than the client's timeout. */
    private long retryNanos() {
        return Math.min(timeoutNanos, Math.max(MIN_RETRY_NANOS, RETRY_ELECTIONS * electionNanos));
    }

    long elapsed(long sinceNanos) {
        return async.loop().nanoTime() - sinceNanos;
    }
}
