package dev.pando.runtime.bootstrap;

import dev.pando.AccessStatus;
import dev.pando.JoinException;
import dev.pando.RaftException;
import dev.pando.StartException;
import dev.pando.archive.ArchiveStart;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.internal.UnknownAddress;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.argument.PeerList;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.runtime.env.PolicyRequirement;
import dev.pando.runtime.peer.Redial;
import dev.pando.runtime.peer.StatusProbe;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.retry.Backoff;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Polls the peers of a member that has no data, until it knows whether to join or to bootstrap. Runs on its own event
 * loop, and writes nothing.
 *
 * <p>The member joins once a peer leads, or is in contact with a leader. Only the full member whose address sorts first
 * may bootstrap, and only if all others were {@linkplain EmptyPeers empty at once}. No listed peer had data at that
 * moment, and none can get any except from this cluster.
 *
 * <p>A cluster may also live on in unlisted members. They are polled too, once they dial this member or appear in a
 * status. Every peer must have been empty for long enough to be dialled before the cluster is bootstrapped.
 *
 * <p>The member joins only a cluster that {@linkplain PeerOverlap its list means}, and that does not contradict its
 * {@link InitialFile}.
 */
public final class PeerDiscovery {
    /** A follower may take one election timeout to find that its leader does not respond. */
    private static final int PROBE_ELECTION_TIMEOUTS = 3;

    private static final int MAX_UNLISTED = 100;
    private static final long MIN_PROBE_NANOS = Duration.ofSeconds(3).toNanos();
    private static final Duration MIN_BACKOFF = Duration.ofMillis(20);
    private static final Duration MAX_BACKOFF = Duration.ofMillis(500);
    private static final long REPORT_NANOS = Duration.ofSeconds(2).toNanos();

    /** The number of report intervals after which an unchanged explanation is logged again. */
    private static final int REPEAT_REPORTS = 30;

    private final EventLoop loop;
    private final Environment environment;
    private final Transport transport;
    private final NodeConfig config;
    private final MemberLogger log;
    private final BootstrapPlan plan;
    private final @Nullable InitialFile file;
    private final PeerFiles files;
    private final ArchiveStart archive;

    /** Null for a host, whose list need not name the members of the fleet's metadata group. */
    private final @Nullable PeerOverlap overlap;

    private final String address;
    private final long incarnation;
    private final List<String> others;
    private final EmptyPeers emptyPeers;
    private final EmptyPeerAcceptor acceptor;
    private final Supplier<AccessStatus> access;
    private final CompletableFuture<Discovered> decision;

    /** Why each peer does not count as empty. */
    private final SortedMap<String, String> obstacles = new TreeMap<>();

    /** When each empty peer will have listened for {@link #redialNanos}. Removed once a later request confirms it. */
    private final Map<String, Long> listeningUntilNanos = new HashMap<>();

    /** The peers whose latest response was that of an empty witness. */
    private final Set<String> witnesses = new HashSet<>();

    /** The peers whose latest response stated that they enforce an access policy. */
    private final Set<String> enforcing = new HashSet<>();

    /** The cluster that each listed peer last reported. */
    private final Map<String, ClusterId> listedClusters = new HashMap<>();

    /** The unlisted addresses that are being polled, and the cluster that is expected at each. */
    private final Map<String, ClusterId> unlisted = new HashMap<>();

    /** The descent of the cluster at each unlisted address that responds. */
    private final SortedMap<String, Descent> unlistedDescents = new TreeMap<>();

    /** The latest probe of each address. */
    private final SortedMap<String, StatusProbe> probes = new TreeMap<>();

    /** Explains a running cluster that this member does not join, by the address that last reported it. */
    private final SortedMap<String, String> unrelated = new TreeMap<>();

    /** Why the start is about to fail; null if it is not. */
    private @Nullable StartException refusal;

    private boolean isStarted;

    /** Whether this member has listened for {@link #redialNanos}. */
    private boolean hasListened;

    private String lastReport = "";
    private int skippedReports;

    /**
     * @param address this member's advertised address
     * @param otherData see {@link MemberBootstrap#discover}
     */
    PeerDiscovery(
            EventLoop loop,
            Environment environment,
            Transport transport,
            NodeConfig config,
            MemberLogger log,
            @Nullable InitialFile file,
            ArchiveStart archive,
            @Nullable PeerOverlap overlap,
            String address,
            @Nullable Path otherData,
            Supplier<AccessStatus> access,
            CompletableFuture<Discovered> decision) {
        this.access = access;
        this.loop = loop;
        this.environment = environment;
        this.transport = transport;
        this.config = config;
        this.log = log;
        this.plan = BootstrapPlan.of(config, file != null);
        this.archive = archive;
        this.file = file;
        this.files = new PeerFiles(file);
        this.overlap = overlap;
        this.address = address;
        this.decision = decision;
        this.incarnation = environment.random();
        this.others = PeerList.others(config.options().peers(), address);
        this.emptyPeers = new EmptyPeers(others);
        this.acceptor = new EmptyPeerAcceptor(
                loop,
                config,
                plan,
                file,
                address,
                incarnation,
                otherData,
                access,
                hello -> loop.execute(() -> learn(hello.address(), hello.cluster())));
    }

    /**
     * Decides whether a host bootstraps its fleet's metadata group. Called on the loop.
     *
     * @param channels that group's transport, which is closed when the result completes or is cancelled
     * @param options the defaults, with the host's peers and election timeout
     */
    public static CompletableFuture<Discovered> forHost(
            EventLoop loop, Environment environment, Transport channels, NodeOptions options, String address) {
        NodeConfig config = NodeConfig.from(options, environment);
        CompletableFuture<Discovered> decision = new CompletableFuture<>();
        decision.whenComplete((found, failure) -> channels.close());
        PeerDiscovery discovery = new PeerDiscovery(
                loop,
                environment,
                channels,
                config,
                new MemberLogger(GroupNames.METADATA, environment.isSilent()),
                /* file= */ null,
                ArchiveStart.NONE,
                /* overlap= */ null,
                address,
                null,
                () -> AccessStatus.OFF, // the hosts have compared their policies already
                decision);
        try {
            Transport.Listening unused = channels.listen(address, discovery.acceptor());
            discovery.start();
        } catch (IOException e) {
            decision.completeExceptionally(e);
        }
        return decision;
    }

    Transport.Acceptor acceptor() {
        return acceptor;
    }

    /** Starts polling. The data directory must be locked and hold no member. */
    void start() {
        others.forEach(peer -> obstacles.put(peer, "There was no response yet."));
        isStarted = true;
        others.forEach(this::startPolling);
        loop.schedule(redialNanos(), () -> {
            hasListened = true;
            decideOrWait();
        });
        loop.schedule(REPORT_NANOS, this::report);
        decideOrWait();
    }

    /** The time within which a running member dials a peer that it has lost. */
    private long redialNanos() {
        return Redial.listenNanos(config.options().electionTimeoutMs(), /* isLoopback= */ false);
    }

    private void learn(String member, ClusterId cluster) {
        if (isStarted
                && isUnlisted(member)
                && unlisted.size() < MAX_UNLISTED
                && unlisted.put(member, cluster) == null) {
            startPolling(member);
        }
    }

    private boolean isUnlisted(String member) {
        return !member.isEmpty()
                && !UnknownAddress.is(member)
                && !member.equalsIgnoreCase(address)
                && others.stream().noneMatch(member::equalsIgnoreCase);
    }

    private void startPolling(String peer) {
        poll(peer, new Backoff(MIN_BACKOFF, MAX_BACKOFF, new SplittableRandom(environment.random())));
    }

    private void poll(String peer, Backoff backoff) {
        if (decision.isDone()) {
            return;
        }
        long requestedAt = emptyPeers.now();
        boolean hasPeerListened = nanosLeftToListen(peer) == 0;
        long timeoutNanos = Math.max(MIN_PROBE_NANOS, PROBE_ELECTION_TIMEOUTS * config.electionTimeoutNanos());
        probes.put(peer, new StatusProbe(loop, transport, peer, incarnation, timeoutNanos, result -> {
            Packet.StatusReply status = result.status();
            unrelated.remove(peer);
            if (others.contains(peer)) {
                boolean wasEmpty = !obstacles.containsKey(peer);
                listedResponded(peer, requestedAt, hasPeerListened, result);
                if (hasPeerListened || (wasEmpty && obstacles.containsKey(peer))) {
                    backoff.reset(); // the peer may be about to have a leader
                }
            } else if (status != null && status.cluster().equals(unlisted.get(peer))) {
                acceptor.claimedBy(status.cluster());
                unlistedDescents.put(
                        peer, Objects.requireNonNull(result.welcome()).descent());
            } else {
                unlisted.remove(peer);
                unlistedDescents.remove(peer);
                probes.remove(peer);
                return;
            }
            if (status != null) {
                follow(peer, status, Objects.requireNonNull(result.welcome()).descent());
            }
            decideOrWait();
            loop.schedule(Math.min(backoff.nextDelayNanos(), nanosLeftToListen(peer)), () -> poll(peer, backoff));
        }));
    }

    /** Returns {@code Long.MAX_VALUE} if the peer is not empty, or is known to have listened for long enough. */
    private long nanosLeftToListen(String peer) {
        Long untilNanos = listeningUntilNanos.get(peer);
        return untilNanos == null ? Long.MAX_VALUE : Math.max(0, untilNanos - loop.nanoTime());
    }

    private void listedResponded(String peer, long requestedAt, boolean hasPeerListened, StatusProbe.Result result) {
        Verdict.Welcome welcome = result.welcome();
        listedClusters.put(peer, welcome == null ? ClusterId.UNKNOWN : welcome.cluster());
        if (welcome != null && welcome.expectsPolicy().orElse(false)) {
            enforcing.add(peer);
        } else {
            enforcing.remove(peer);
        }
        boolean isWitness =
                welcome != null && welcome.member().equals(plan.ofWitness().emptyId(peer));
        if (isWitness) {
            witnesses.add(peer);
        } else {
            witnesses.remove(peer);
        }
        files.responded(peer, result.detail());
        if (welcome != null && (isWitness || welcome.member().equals(plan.emptyId(peer)))) {
            if (emptyPeers.respondedEmpty(peer, welcome.incarnation(), requestedAt)) {
                listeningUntilNanos.put(peer, loop.nanoTime() + redialNanos());
            } else if (hasPeerListened) {
                listeningUntilNanos.remove(peer);
            }
            obstacles.remove(peer);
        } else {
            emptyPeers.forget(peer);
            listeningUntilNanos.remove(peer);
            obstacles.compute(peer, (same, before) -> whyNotEmpty(peer, result));
        }
    }

    /** Joins the cluster that a status describes, or else looks for its leader among its other members. */
    private void follow(String source, Packet.StatusReply status, Descent descent) {
        List<String> members =
                status.members().stream().map(Packet.MemberStatus::address).toList();
        if (!hasLiveLeader(status) || !(others.contains(source) || mayJoinThroughUnlisted(status.cluster()))) {
            members.forEach(member -> learn(member, status.cluster()));
            return;
        }
        if (overlap != null && !overlap.isMeant(status, descent, holdersOf(status))) {
            avoid(source, status, overlap.explain(status));
            return;
        }
        String contradiction = file == null ? null : file.contradiction(status.cluster(), descent);
        if (contradiction != null) {
            fail(new JoinException("This member did not join " + source + ", which belongs to " + contradiction
                    + " To start from the file, stop that cluster and move its data away. To join it, remove the"
                    + " option that names the file."));
            return;
        }
        String ofPoint = archive.contradiction(status.cluster(), descent.predecessors());
        if (ofPoint != null) {
            fail(new JoinException("This member did not join " + source + ", which belongs to " + ofPoint));
            return;
        }
        if (overlap != null && overlap.mayBeTrial(status) && !areAllEmptyOrIn(status)) {
            unrelated.put(
                    source,
                    source + " has the data of a cluster of one, which grows once all other peers run without data.");
            return;
        }
        log.info("This member has no data, and joins cluster {} through {}.", status.cluster(), source);
        Set<String> via = new LinkedHashSet<>(List.of(source));
        via.addAll(others);
        members.stream().filter(this::isUnlisted).forEach(via::add);
        unlistedDescents.forEach((member, other) -> {
            if (other.includes(status.cluster())) {
                via.add(member); // the join then chooses this successor
            }
        });
        decide(Intent.JOIN, List.copyOf(via));
    }

    /** Returns the listed peers that belong to the cluster that a status describes. */
    private Set<String> holdersOf(Packet.StatusReply status) {
        return others.stream()
                .filter(peer -> status.cluster().equals(listedClusters.get(peer)))
                .collect(Collectors.toSet());
    }

    private boolean areAllEmptyOrIn(Packet.StatusReply status) {
        Set<String> holders = holdersOf(status);
        return others.stream().allMatch(peer -> holders.contains(peer) || !obstacles.containsKey(peer));
    }

    /** Stays out of a cluster. The start fails once no listed peer can lead to the right cluster any more. */
    private void avoid(String source, Packet.StatusReply status, String explanation) {
        unrelated.put(source, explanation);
        if (areAllEmptyOrIn(status) && hasListened) {
            refuse(new StartException("The member at " + address + " has no data, and did not start. " + explanation));
        }
    }

    /** A member that never campaigns, such as a read replica, keeps naming its last leader after that one is lost. */
    private static boolean hasLiveLeader(Packet.StatusReply status) {
        return status.canCommit() || status.self().equals(status.leader());
    }

    /**
     * An unlisted member may at first report a leader that was lost with the listed peers. And the listed peers' cluster
     * takes precedence over another one, which may have used this address earlier.
     */
    private boolean mayJoinThroughUnlisted(ClusterId cluster) {
        return hasListened
                && others.stream()
                        .map(listedClusters::get)
                        .allMatch(listed -> cluster.equals(listed) || ClusterId.UNKNOWN.equals(listed));
    }

    /** Returns null on a witness for an empty full member, whose id the witness cannot compute. */
    private @Nullable String whyNotEmpty(String peer, StatusProbe.Result result) {
        Packet.StatusReply status = result.status();
        if (status != null) {
            return status.configurationIndex() == 0
                    ? "It has begun to form or join a cluster. If no member of that cluster is left, move its data"
                            + " directory away."
                    : describeData(status);
        }
        return plan.explainDifference(peer, PeerFiles.planIn(result.detail()));
    }

    private static String describeData(Packet.StatusReply status) {
        String data = "It has data of cluster " + status.cluster();
        return hasLiveLeader(status)
                ? data + "."
                : data + ", which has no leader. Start more of that cluster's members; if most are lost, recover the"
                        + " cluster (pando recover).";
    }

    private void decideOrWait() {
        if (decision.isDone()) {
            return;
        }
        boolean haveAllListened = hasListened && listeningUntilNanos.isEmpty();
        boolean isFirst = address.equalsIgnoreCase(firstFullPeer());
        boolean isNew = haveAllListened && emptyPeers.wereAllEmptyAtOnce() && acceptor.describeClaim() == null;
        StartException ofFiles = isNew ? files.refusal() : null;
        if (ofFiles != null) {
            refuse(ofFiles);
        }
        String ofArchive = isNew ? archive.refusal() : null;
        if (ofArchive != null) {
            refuse(new StartException(ofArchive));
        }
        if (isFirst && isNew && refusal == null) {
            bootstrap();
        } else {
            acceptor.setWaitingFor(explanation());
        }
    }

    /** Fails the start after a delay, in which the other peers can still poll this one and find the same mistake. */
    private void refuse(StartException reason) {
        if (refusal == null) {
            refusal = reason;
            loop.schedule(others.isEmpty() ? 0 : 2 * MAX_BACKOFF.toNanos(), () -> fail(reason));
        }
    }

    private void fail(RaftException reason) {
        stop();
        decision.completeExceptionally(reason);
    }

    /** The other peers check their access policies when they join, which this member never does. */
    private void bootstrap() {
        boolean doAllEnforce = !others.isEmpty() && enforcing.containsAll(others);
        if (doAllEnforce && PolicyRequirement.isOmitted(access.get(), config.options())) {
            fail(new JoinException(
                    "This server has no access policy, but all its peers enforce one. " + PolicyRequirement.REMEDY));
            return;
        }
        log.info("No peer has data. This member bootstraps the cluster.");
        decide(Intent.START, others);
    }

    /** Returns the peer that may bootstrap, or null if all are witnesses. */
    private @Nullable String firstFullPeer() {
        for (String peer : config.options().peers()) {
            boolean isWitness = peer.equalsIgnoreCase(address) ? config.isWitness() : witnesses.contains(peer);
            if (!isWitness) {
                return peer;
            }
        }
        return null;
    }

    private void decide(Intent intent, List<String> via) {
        stop();
        decision.complete(new Discovered(intent, via));
    }

    private void stop() {
        acceptor.setWaitingFor(null);
        probes.values().forEach(StatusProbe::cancel);
    }

    private String explanation() {
        if (refusal != null) {
            return String.valueOf(refusal.getMessage());
        }
        return unrelated.isEmpty() ? explainWait() : unrelated.get(unrelated.firstKey()) + " " + explainWait();
    }

    private String explainWait() {
        String claimed = acceptor.describeClaim();
        if (claimed == null && firstFullPeer() == null) {
            return "All peers are witnesses, which cannot bootstrap a cluster. List the full members too.";
        }
        if (obstacles.isEmpty()) {
            return claimed != null
                    ? claimed
                    : "All peers have responded as empty, and "
                            + firstFullPeer()
                            + " will bootstrap the cluster, unless an existing cluster contacts one of them.";
        }
        return (claimed == null ? "" : claimed + " ")
                + describeWait()
                + obstacles.entrySet().stream()
                        .map(obstacle -> obstacle.getKey() + ": " + obstacle.getValue())
                        .collect(Collectors.joining(" "));
    }

    private String describeWait() {
        boolean isListed = others.size() < config.options().peers().size();
        return isListed
                ? "It waits until a peer has a leader, or all peers run without data. "
                : "Its address, " + address + ", is not among the peers, so it waits until a peer has a leader. ";
    }

    private void report() {
        decideOrWait(); // a claim may have expired
        if (decision.isDone()) {
            return;
        }
        String explanation = explanation();
        if (!explanation.equals(lastReport) || ++skippedReports == REPEAT_REPORTS) {
            boolean isBlocked = !obstacles.isEmpty() || acceptor.describeClaim() != null;
            log.log(
                    isBlocked ? Level.WARN : Level.INFO,
                    null,
                    "The member at {} has no data. {}",
                    address,
                    explanation);
            lastReport = explanation;
            skippedReports = 0;
        }
        loop.schedule(REPORT_NANOS, this::report);
    }
}
