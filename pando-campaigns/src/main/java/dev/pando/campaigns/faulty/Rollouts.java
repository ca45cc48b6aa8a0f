package dev.pando.campaigns.faulty;

import dev.pando.campaigns.recovery.Node;
import dev.pando.campaigns.recovery.Site;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.world.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Rolls out releases as Kubernetes does: it restarts the next member as soon as all are ready, and looks at nothing
 * else. One rollout runs at a time, on the simulation's thread.
 */
final class Rollouts {
    private static final long POLL_NANOS = 20_000_000;

    /** How long a rollout may take in a cluster without faults. */
    private static final long TIMEOUT_NANOS = 60_000_000_000L;

    /** The election timeouts in which a restarted member raises an alarm, and {@link AlarmChecks} sees it stand. */
    private static final int STOP_TIMEOUTS = 7;

    private final Deployment deployment;
    private final Site site;
    private final Procedures procedures;

    /** Counts the rollouts that have ended, so that a poll of an earlier one does nothing. */
    private int ended;

    private boolean isRunning;

    Rollouts(Deployment deployment, Procedures procedures) {
        this.deployment = deployment;
        this.site = deployment.site;
        this.procedures = procedures;
    }

    /** Publishes a release and begins to roll it out, unless a rollout is running. */
    void begin(SeededRandom random) {
        if (!isRunning) {
            isRunning = true;
            poll(ended, deployment.publishRelease(), new ArrayList<>(deployment.nodes()), random);
        }
    }

    void end() {
        isRunning = false;
        ended++;
    }

    private void poll(int rollout, int release, List<Node> remaining, SeededRandom random) {
        if (rollout != ended) {
            return;
        }
        if (site.nodes().stream().allMatch(HealthChecks::isReady)) {
            if (remaining.isEmpty()) {
                site.reached.reached(Situation.ROLLOUT_FINISHED);
                end();
                return;
            }
            deployment.alarms.observe(); // the restart may destroy the evidence of a violation
            Node next = remaining.remove(random.nextInt(remaining.size()));
            procedures.deploy(next, release);
        }
        site.world.time().schedule(POLL_NANOS, () -> poll(rollout, release, remaining, random));
    }

    /** Restarts the members that lack the latest release, without waiting for readiness. */
    void force() {
        int release = deployment.latestRelease();
        deployment.nodes().stream()
                .filter(node -> deployment.process(node).release < release)
                .forEach(node -> procedures.deploy(node, release));
    }

    /** Rolls out a faulty release where no fault excuses Pando, and forces it on if it has a version to activate. */
    void rollOutFaultyRelease(SeededRandom random, LongConsumer pass) {
        int oldVersion = deployment.versionOf(deployment.latestRelease());
        deployment.makeNextReleaseFaulty();
        begin(random);
        pass.accept(STOP_TIMEOUTS * site.electionTimeoutNanos);
        end();
        if (deployment.versionOf(deployment.latestRelease()) > oldVersion) {
            force();
            pass.accept(STOP_TIMEOUTS * site.electionTimeoutNanos);
        }
    }

    /** Checks that a correct release reaches all members of a healthy cluster, and that its version activates. */
    void checkFinishes(SeededRandom random, LongConsumer pass) {
        begin(random);
        int version = deployment.versionOf(deployment.latestRelease());
        long endNanos = site.world.nowNanos() + TIMEOUT_NANOS;
        while (isRunning || HealthChecks.activeVersion(deployment.nodes().get(0)) < version) {
            if (site.world.nowNanos() > endNanos) {
                throw OperatorCheck.NO_NEEDLESS_STOP.violation(
                        "a correct release does not roll out and activate its version: " + site.describe());
            }
            pass.accept(site.electionTimeoutNanos);
        }
    }
}
