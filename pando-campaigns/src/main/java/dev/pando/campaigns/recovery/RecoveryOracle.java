package dev.pando.campaigns.recovery;

import dev.pando.Alarm;
import dev.pando.InvalidDataException;
import dev.pando.Recovery;
import dev.pando.Status;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.FailureCause;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.situation.Situation;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A recovery turns one member of a cluster (the <i>predecessor</i>) into a new cluster (the <i>successor</i>), and the
 * old members may return afterwards. This class checks what follows: no acknowledged write disappears without the
 * operator's consent ({@code NoSilentLoss}), the predecessor is not used once the successor is known
 * ({@code NoWayBack}), and the old data stays on disk ({@code TheLastCopy}). {@link Meetings} and {@link StopCauses}
 * check which members stop or raise an alarm.
 *
 * <p>It keeps one {@link Generation} for each cluster, from the reports of {@link Callers}, {@link Commands} and
 * {@link Site#observe}. It never reads the members' own records of recoveries, because those are under test.
 */
final class RecoveryOracle {
    private final Site site;
    private final Map<ClusterId, Generation> generations = new LinkedHashMap<>();
    final Meetings meetings;
    final StopCauses stopCauses;

    RecoveryOracle(Site site) {
        this.site = site;
        this.meetings = new Meetings(site, this);
        this.stopCauses = new StopCauses(site, this);
    }

    /** Returns the facts about a cluster, which are created on first use. */
    Generation generation(ClusterId cluster) {
        return generations.computeIfAbsent(cluster, id -> new Generation(id, null));
    }

    /** Returns all clusters, oldest first. */
    List<Generation> generations() {
        return List.copyOf(generations.values());
    }

    /**
     * Records a recovery, and returns the successor. It must keep the predecessor's writes up to {@code commitIndex}.
     */
    Generation recovered(ClusterId cluster, Generation.Confirmed plan, long commitIndex) {
        Generation successor = new Generation(cluster, plan);
        successor.inherit(plan.predecessor(), commitIndex);
        generations.put(cluster, successor);
        site.nodes().forEach(this::mayAskToJoin);
        return successor;
    }

    /** @param acknowledged the writes that were acknowledged when the read began */
    void checkRead(Generation source, BitSet acknowledged, BitSet found) {
        List<Integer> missing = source.required(acknowledged).stream()
                .filter(id -> !found.get(id))
                .toList();
        if (!missing.isEmpty()) {
            fail(OperatorCheck.NO_SILENT_LOSS, "a read from " + source + " misses the acknowledged writes " + missing);
        }
    }

    /**
     * Checks the cluster that a new client or an empty member has chosen, against every other cluster that has been
     * serving at the addresses {@code via} since {@code sinceNanos}. That must be a predecessor without a conflict, or
     * what is left of the cluster whose backup was restored.
     */
    void checkChoice(String who, List<String> via, long sinceNanos, Generation chosen) {
        for (Node node :
                site.nodes(candidate -> via.contains(candidate.address()) && candidate.hasServedSince(sinceNanos))) {
            Generation other = Objects.requireNonNull(node.generation);
            if (other.recoveredFrom(chosen) != null) {
                fail(OperatorCheck.NO_WAY_BACK, who + " uses " + chosen + ", but could see its successor at " + node);
            } else if (other != chosen && !mayPassOver(node, chosen, sinceNanos)) {
                fail(OperatorCheck.NO_SILENT_LOSS, who + " guessed " + chosen + ", but " + other + " runs at " + node);
            }
        }
    }

    private boolean mayPassOver(Node node, Generation chosen, long sinceNanos) {
        Generation other = Objects.requireNonNull(node.generation);
        Generation recovered = chosen.recoveredFrom(other);
        if (recovered == null) {
            return chosen.isRestoredFrom(other) && !site.canBeElected(node, sinceNanos);
        }
        boolean isOriginal =
                node.is(Objects.requireNonNull(recovered.recovery).recovered().id());
        boolean hasConflict = node.shownRivals.getOrDefault(chosen, Node.NEVER) < sinceNanos && !other.mayBeDismissed;
        return chosen.mayHaveGivenUp(other) || !(isOriginal || hasConflict);
    }

    /** Returns the clusters other than {@code own} whose ids appear in a message. */
    List<Generation> namedIn(String message, Generation own) {
        return generations.values().stream()
                .filter(other -> other != own && message.contains(other.cluster.toString()))
                .toList();
    }

    /** Returns the clusters with which a member shows a conflict. */
    List<Generation> rivalsShownIn(Status status) {
        return status.alarms().stream()
                .filter(alarm -> alarm.kind() == Alarm.Kind.RECOVERY_CONFLICT)
                .flatMap(alarm -> namedIn(alarm.message(), generation(status.cluster())).stream())
                .toList();
    }

    /** Records that any cluster may connect to the address of an empty member, which may ask to join. */
    void mayAskToJoin(Node node) {
        if (node.generation == null) {
            generations.values().forEach(generation -> generation.ownAddresses.add(node.address()));
        }
    }

    /** Records that a member runs, so that other clusters may find it. */
    void running(Node node, LocalMember member) {
        if (!member.cluster().equals(ClusterId.UNKNOWN)) {
            Generation generation = generation(member.cluster());
            generation.ran(member.briefStatus(), site.world.nowNanos());
            generation.ownAddresses.add(node.address());
        }
    }

    /**
     * Updates the facts about a node from its running member, and checks a member that has just joined or begun to
     * serve.
     */
    void observe(Node node) {
        LocalMember member = node.machine.member();
        if (member == null || member.cluster().equals(ClusterId.UNKNOWN)) {
            return;
        }
        Generation generation = generation(member.cluster());
        boolean hasJustChosenCluster = node.generation == null && node.hasStartedEmpty;
        if (hasJustChosenCluster && site.isConnectedSince(node.startedNanos - site.electionTimeoutNanos)) {
            checkChoice("the empty member at " + node, node.via, node.startedNanos, generation);
        }
        node.generation = generation;
        running(node, member);
        if (node.serving() == null) {
            return;
        }
        node.status = member.briefStatus();
        meetings.observe(node, generation);
        if (node.servingSinceNanos == Node.NEVER) {
            node.servingSinceNanos = site.world.nowNanos();
            beganToServe(node, generation);
        }
    }

    private void beganToServe(Node node, Generation generation) {
        site.note(node, "serves in " + generation);
        if (node.isCopy) {
            generation.isCompromised = true;
        }
        if (node.displacedIn == generation) {
            fail(
                    OperatorCheck.NO_WAY_BACK,
                    node + " had stopped after a recovery, but serves " + generation + " again");
        }
        Generation.Confirmed plan = generation.recovery;
        if (plan == null || generation.hasStarted) {
            return;
        }
        generation.hasStarted = true;
        if (plan.declaration() != Declaration.CLONE && !plan.skipsFirstStartCheck()) {
            checkPredecessorIsDown(node, plan);
        }
    }

    /** Checks that a recovered member does not begin to serve while it can reach a working predecessor. */
    private void checkPredecessorIsDown(Node node, Generation.Confirmed plan) {
        // The check may have passed in an earlier start, which ended before the oracle saw the member serve.
        long sinceNanos = plan.atNanos() - site.electionTimeoutNanos;
        boolean predecessorWorks = site.membersOf(plan.predecessor()).stream()
                .filter(old -> plan.names(old.address()) && old.hasServedSince(sinceNanos))
                .filter(old -> !old.address().equals(node.borrowedAddress)) // a member does not dial its own name
                .anyMatch(old -> site.canBeElected(old, sinceNanos));
        if (predecessorWorks && site.isConnectedSince(sinceNanos)) {
            fail(
                    OperatorCheck.NO_SILENT_LOSS,
                    "the recovery at " + node + " displaces the working " + plan.predecessor());
        }
    }

    /**
     * Handles a member's failure, which must have a cause. If the member was displaced, which means stopped because of
     * a recovery, its data must be intact.
     */
    void stopped(Node node, Throwable cause) {
        Generation generation = node.generation;
        if (generation == null || node.displacedIn == generation) {
            return;
        }
        stopCauses.check(node, generation, cause);
        if (!FailureCause.is(cause, FailureCause.Kind.DISPLACED)) {
            return;
        }
        if (node.isEmptyJoiner()) {
            node.generation = null; // its next start chooses the cluster again
            return;
        }
        node.displacedIn = generation;
        site.reached.reached(Situation.MEMBER_DISPLACED);
        if (node.storedCommitIndex > 0) {
            checkHolds(node, Node.DATA, generation.cluster, node.storedCommitIndex);
        }
    }

    /**
     * Stops the node, and checks that an operator could still recover a cluster's entries up to {@code index} from a
     * directory.
     */
    void checkHolds(Node node, Path directory, ClusterId cluster, long index) {
        String problem = directory + " on " + node + " no longer holds cluster " + cluster + " up to entry " + index;
        node.stop();
        try (Recovery data = node.openRecovery(directory)) {
            if (!data.cluster().equals(cluster) || data.lastIndex() < index) {
                fail(OperatorCheck.THE_LAST_COPY, problem);
            }
        } catch (InvalidDataException e) {
            fail(OperatorCheck.THE_LAST_COPY, problem + ": " + e.getMessage());
        }
    }

    void fail(OperatorCheck check, String detail) {
        site.violated(check.violation(detail));
    }
}
