package dev.pando.campaigns.recovery;

import dev.pando.Status;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.offline.DuplicateOverride;
import dev.pando.testkit.situation.Situation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * The actions of a {@link ClusterOperator} that copy whole volumes: moving a member by a copy, and restoring all members
 * from snapshots. {@link QuarantineChecks} checks which members stop as a result.
 */
final class Volumes {
    /** How many election timeouts the operator waits between two steps. */
    private static final int STEP_TIMEOUTS = 3;

    private final Site site;
    private final ClusterOperator operator;

    Volumes(Site site, ClusterOperator operator) {
        this.site = site;
        this.operator = operator;
    }

    /** Moves a member by copying its directory. The old machine boots later, and then the new one reboots. */
    void moveByCopy(Node old, boolean overrides) {
        if (old.status == null) {
            return; // the member has begun to serve since the oracle last looked
        }
        old.stop();
        old.isAway = true;
        old.isCopy = true;
        Node moved = site.add();
        moved.load(Objects.requireNonNull(old.image()));
        moved.start();
        afterSteps(1, () -> start(old));
        afterSteps(2, () -> {
            moved.stop();
            if (overrides) {
                override(old, moved);
            }
            old.start();
        });
    }

    /** Decides for the refused directory, and wipes the other copy. */
    private void override(Node refused, Node other) {
        if (refused.quarantinedIn == null || refused.machine.isUp()) {
            return;
        }
        try {
            boolean wasRefused = DuplicateOverride.run(refused.machine.disk(), Node.DATA);
            if (wasRefused) {
                refused.quarantinedIn = null;
                site.reached.reached(Situation.DUPLICATE_OVERRIDDEN);
                operator.commands.rejoin(other);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Takes snapshots of all other members now, and of {@code last} a moment later. Then restores all of them. */
    void restoreAll(Node last, boolean compacts, boolean followsManual) {
        Generation generation = Objects.requireNonNull(last.generation);
        Status first = Objects.requireNonNull(last.serving()).briefStatus();
        if (!isUnchanged(generation, first)) {
            return;
        }
        Map<Node, Node.Image> snapshots = new LinkedHashMap<>();
        site.membersOf(generation).forEach(node -> snapshots.put(node, Objects.requireNonNull(node.image())));
        BitSet kept = generation.acknowledgedIds();
        operator.later(site.electionTimeoutNanos, () -> {
            LocalMember member = last.serving();
            if (compacts && member != null && !last.machine.isWitness()) {
                CompletableFuture<?> unused = member.compactAsync();
            }
        });
        operator.later(2 * site.electionTimeoutNanos, () -> {
            boolean hasSameMembers = snapshots.keySet().containsAll(site.membersOf(generation));
            if (hasSameMembers && isUnchanged(generation, first)) {
                snapshots.put(last, Objects.requireNonNull(last.image()));
                install(snapshots);
                generation.wentBackTo(kept);
                generation.mayHaveSecondHistory |= !followsManual;
                startInOrder(List.copyOf(snapshots.keySet()), last, followsManual);
            }
        });
    }

    /**
     * Returns whether all members serve in the same term and configuration. Otherwise the restored members could forget
     * a vote or a member, and Raft would guarantee nothing.
     */
    private boolean isUnchanged(Generation generation, Status first) {
        List<Node> members = site.membersOf(generation);
        return !generation.isCompromised
                && members.size() == first.members().size()
                && members.stream().allMatch(node -> node.canCommit() && isInStep(node, first));
    }

    private static boolean isInStep(Node node, Status first) {
        Status own = Objects.requireNonNull(node.serving()).briefStatus();
        return node.status != null
                && own.term() == first.term()
                && own.rosterIndex() == first.rosterIndex()
                && own.members().size() == first.members().size();
    }

    private void install(Map<Node, Node.Image> snapshots) {
        site.stopClients.run();
        site.reached.reached(Situation.VOLUMES_RESTORED);
        snapshots.forEach((node, snapshot) -> {
            site.note(node, "is restored from its volume snapshot");
            node.load(snapshot);
            node.isAway = true;
        });
    }

    /** Starts a bare majority, and later the rest. The manual puts the newest member first, and a mistake puts it last. */
    private void startInOrder(List<Node> members, Node newest, boolean followsManual) {
        List<Node> order = new ArrayList<>(members);
        order.remove(newest);
        order.add(followsManual ? 0 : order.size(), newest);
        int majority = order.size() / 2 + 1;
        order.subList(0, majority).forEach(Volumes::start);
        afterSteps(1, () -> order.subList(majority, order.size()).forEach(Volumes::start));
    }

    private static void start(Node node) {
        node.isAway = false;
        node.start();
    }

    private void afterSteps(int steps, Runnable step) {
        operator.later(site.electionTimeoutNanos * STEP_TIMEOUTS * steps, step);
    }
}
