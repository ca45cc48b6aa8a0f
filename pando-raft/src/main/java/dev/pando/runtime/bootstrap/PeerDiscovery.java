package dev.pando.runtime.bootstrap;

import dev.pando.internal.EventLoop;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.peer.StatusProbe;
import dev.pando.transport.Backoff;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Polls the peers of a member that has no data, until it knows whether to join or to bootstrap. Runs on its own event
 * loop, and writes nothing.
 *
 * <p>The member joins once a peer reports a leader. Only the peer whose address sorts first may bootstrap, and only if
 * all others were {@linkplain EmptyPeers empty at once}. No listed peer had data at that moment, and none can get any
 * except from this cluster.
 */
final class PeerDiscovery {
    /** A follower may take one election timeout to find that its leader does not respond. */
    private static final int PROBE_ELECTION_TIMEOUTS = 3;

    private static final long MIN_PROBE_NANOS = Duration.ofSeconds(3).toNanos();
    private static final Duration MIN_BACKOFF = Duration.ofMillis(20);
    private static final Duration MAX_BACKOFF = Duration.ofMillis(500);
    private static final long REPORT_NANOS = Duration.ofSeconds(2).toNanos();

    /** The number of report intervals after which an unchanged explanation is logged again. */
    private static final int REPEAT_REPORTS = 30;

    private final EventLoop loop;
    private final Environment environment;
    private final NodeConfig config;
    private final MemberLogger log;
    private final BootstrapPlan plan;
    private final String address;
    private final long incarnation;
    private final List<String> others;
    private final EmptyPeers emptyPeers;
    private final EmptyPeerAcceptor acceptor;
    private final CompletableFuture<Intent> decision;

    /** Why each peer does not count as empty. */
    private final SortedMap<String, String> obstacles = new TreeMap<>();

    private String lastReport = "";
    private int skippedReports;

    /**
     * @param address this member's advertised address
     * @param otherData see {@link MemberBootstrap#discover}
     */
    PeerDiscovery(
            EventLoop loop,
            Environment environment,
            NodeConfig config,
            MemberLogger log,
            BootstrapPlan plan,
            String address,
            @Nullable Path otherData,
            CompletableFuture<Intent> decision) {
        this.loop = loop;
        this.environment = environment;
        this.config = config;
        this.log = log;
        this.plan = plan;
        this.address = address;
        this.decision = decision;
        this.incarnation = environment.random();
        this.others = PeerList.others(config.options(), address);
        this.emptyPeers = new EmptyPeers(others);
        this.acceptor = new EmptyPeerAcceptor(loop, config, plan, address, incarnation, otherData);
    }

    Transport.Acceptor acceptor() {
        return acceptor;
    }

    /** Starts polling. The data directory must be locked and hold no member. */
    void start() {
        others.forEach(peer -> obstacles.put(peer, "There was no response yet."));
        for (String peer : others) {
            poll(peer, new Backoff(MIN_BACKOFF, MAX_BACKOFF, new SplittableRandom(environment.random())));
        }
        loop.schedule(REPORT_NANOS, this::report);
        decideOrWait();
    }

    private void poll(String peer, Backoff backoff) {
        if (decision.isDone()) {
            return;
        }
        long requestedAt = emptyPeers.now();
        long timeoutNanos = Math.max(MIN_PROBE_NANOS, PROBE_ELECTION_TIMEOUTS * config.electionTimeoutNanos());
        new StatusProbe(loop, environment.transport(), peer, incarnation, timeoutNanos, result -> {
            if (!decision.isDone()) {
                responded(peer, requestedAt, result);
                loop.schedule(backoff.nextDelayNanos(), () -> poll(peer, backoff));
            }
        });
    }

    private void responded(String peer, long requestedAt, StatusProbe.Result result) {
        Packet.StatusReply status = result.status();
        if (status != null && status.leader() != null) {
            log.info("This member has no data, and joins cluster {} through {}.", status.cluster(), peer);
            decide(Intent.JOIN);
            return;
        }
        Verdict.Welcome welcome = result.welcome();
        if (welcome != null && welcome.member().equals(plan.emptyId(peer))) {
            emptyPeers.respondedEmpty(peer, welcome.incarnation(), requestedAt);
            obstacles.remove(peer);
        } else {
            emptyPeers.forget(peer);
            obstacles.put(peer, whyNotEmpty(peer, result));
        }
        decideOrWait();
    }

    private String whyNotEmpty(String peer, StatusProbe.Result result) {
        Packet.StatusReply status = result.status();
        if (status != null) {
            return status.configurationIndex() == 0
                    ? "It has begun to form or join a cluster. If that cluster is lost, empty its data directory."
                    : "It has data of cluster " + status.cluster() + ", which has no leader. Start more of that"
                            + " cluster's members; if most are lost, recover the cluster (pando recover).";
        }
        return plan.explainDifference(peer, result.detail());
    }

    private void decideOrWait() {
        boolean isFirst = config.options().peers().get(0).equalsIgnoreCase(address);
        if (isFirst && emptyPeers.wereAllEmptyAtOnce() && acceptor.describeClaim() == null) {
            log.info("No peer has data. This member bootstraps the cluster.");
            decide(Intent.START);
        } else {
            acceptor.setWaitingFor(explanation());
        }
    }

    private void decide(Intent intent) {
        acceptor.setWaitingFor(null);
        decision.complete(intent);
    }

    private String explanation() {
        String claimed = acceptor.describeClaim();
        if (obstacles.isEmpty()) {
            return claimed != null
                    ? claimed
                    : "All peers have responded as empty, and "
                            + config.options().peers().get(0) + " is to bootstrap.";
        }
        return (claimed == null ? "" : claimed + " ")
                + "It waits until a peer has a leader, or all peers run without data. "
                + obstacles.entrySet().stream()
                        .map(obstacle -> obstacle.getKey() + ": " + obstacle.getValue())
                        .collect(Collectors.joining(" "));
    }

    private void report() {
        if (decision.isDone()) {
            return;
        }
        String explanation = explanation();
        if (!explanation.equals(lastReport) || ++skippedReports == REPEAT_REPORTS) {
            log.warn("The member at {} has no data. {}", address, explanation);
            lastReport = explanation;
            skippedReports = 0;
        }
        loop.schedule(REPORT_NANOS, this::report);
    }
}
