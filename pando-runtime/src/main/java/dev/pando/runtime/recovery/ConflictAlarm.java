package dev.pando.runtime.recovery;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.IdentityStore;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.status.PeerReport;
import dev.pando.status.RecoveryConflict;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The alarm about a recovery whose {@linkplain dev.pando.runtime.recovery original} runs in the predecessor, and the
 * operator's declaration that ends it. Neither is in the log, because both must work without a quorum. Each member
 * stores them, and copies them from the reports of its peers.
 *
 * <p>A dismissed conflict stays on record. The original may be down when the two clusters next meet, and its absence
 * must not stop the predecessor then. Runs on the node's event loop, except where noted.
 */
public final class ConflictAlarm {
    /** Raised conflicts come first, so that the limit on the records drops dismissed ones. */
    private static final Comparator<RecoveryConflict> ORDER = Comparator.comparing(
                    (RecoveryConflict conflict) -> !conflict.isRaised())
            .thenComparing(conflict -> conflict.rival().toString());

    private final NodeContext node;
    private final NodeResources resources;
    private final IdentityStore identity;

    /** Sends this member's report to all others. */
    private final Runnable pushReport;

    private volatile List<RecoveryConflict> conflicts;

    public ConflictAlarm(NodeContext node, NodeResources resources, Runnable pushReport) {
        this.node = node;
        this.resources = resources;
        this.identity = resources.identity();
        this.pushReport = pushReport;
        this.conflicts = identity.alarms().stream()
                .map(RecoveryConflict::parse)
                .filter(Objects::nonNull)
                .filter(this::isOpen)
                .toList();
    }

    /** Returns the raised and the dismissed conflicts. */
    public List<RecoveryConflict> conflicts() {
        return conflicts;
    }

    public boolean isRaised() {
        return conflicts.stream().anyMatch(RecoveryConflict::isRaised);
    }

    /** Returns whether a conflict with a cluster is on record, even if it was dismissed. Called by any thread. */
    public boolean isRival(ClusterId cluster) {
        return conflicts.stream().anyMatch(conflict -> conflict.rival().equals(cluster));
    }

    /** Raises the alarm, unless it is raised already, because a member of the rival runs at an address. */
    void raise(ClusterId rival, MemberId original, String address) {
        boolean isRivalRecovered = !resources.descent().includes(rival);
        RecoveryConflict known = conflicts.stream()
                .filter(conflict -> conflict.rival().equals(rival))
                .findAny()
                .orElse(new RecoveryConflict(rival, isRivalRecovered, original, /* changes= */ 0));
        if (!known.isRaised() && !node.isStopped()) {
            node.log()
                    .warn(
                            "Cluster {} runs at {}, and is in conflict with this one over a recovery. Both continue."
                                    + " The alarm in the status says what to do.",
                            rival,
                            address);
            merge(List.of(known.toggled()), () -> {});
        } else if (node.core().leader() == null) {
            pushReport.run(); // without a leader, the members do not poll one another
        }
    }

    /** Ends the alarm until this cluster next meets the rival. */
    public void dismiss(Runnable onSaved) {
        List<RecoveryConflict> dismissed = conflicts.stream()
                .filter(RecoveryConflict::isRaised)
                .map(RecoveryConflict::toggled)
                .toList();
        merge(dismissed, onSaved);
    }

    /** Returns whether this cluster was recovered from another one, which an operator could give up. */
    public boolean hasPredecessor() {
        return !resources.descent().isEmpty();
    }

    /** Stores the declaration that all predecessors are given up, which ends the conflicts with them. */
    public void giveUpPredecessors(Runnable onSaved) {
        identity.setAncestry(identity.ancestry().givenUp(), () -> {
            pushReport.run();
            onSaved.run();
        });
        merge(List.of(), () -> {});
    }

    /** Copies what a peer knows. */
    public void onReport(PeerReport report) {
        if (report.get(PeerReport.OLD_GIVEN_UP)) {
            onGivenUpElsewhere();
        }
        List<RecoveryConflict> reported = report.get(PeerReport.CONFLICTS);
        if (!reported.isEmpty()) {
            merge(reported, () -> {});
        }
    }

    void onGivenUpElsewhere() {
        if (!resources.descent().originals().isEmpty()) {
            giveUpPredecessors(() -> {});
        }
    }

    public void addTo(PeerReport.Builder report) {
        report.set(PeerReport.CONFLICTS, conflicts);
        report.set(PeerReport.OLD_GIVEN_UP, isGivenUp(resources.descent()));
    }

    static boolean isGivenUp(Descent descent) {
        return !descent.isEmpty() && descent.originals().isEmpty();
    }

    /** Keeps the latest record of each open conflict. Stores and reports the result if it has changed. */
    private void merge(List<RecoveryConflict> others, Runnable onSaved) {
        Map<ClusterId, RecoveryConflict> latest = new HashMap<>();
        Stream.concat(conflicts.stream(), others.stream())
                .filter(this::isOpen)
                .forEach(conflict -> latest.merge(conflict.rival(), conflict, ConflictAlarm::later));
        List<RecoveryConflict> merged = latest.values().stream()
                .sorted(ORDER)
                .limit(PeerReport.CONFLICTS.maxNames())
                .toList();
        if (merged.equals(conflicts)) {
            onSaved.run();
            return;
        }
        conflicts = merged;
        List<String> lines = merged.stream().map(RecoveryConflict::text).toList();
        identity.replaceAlarms(line -> RecoveryConflict.parse(line) != null, lines, onSaved);
        pushReport.run();
    }

    private static RecoveryConflict later(RecoveryConflict first, RecoveryConflict second) {
        return second.changes() > first.changes() ? second : first;
    }

    private boolean isOpen(RecoveryConflict conflict) {
        return !resources.descent().supersedes(conflict.rival());
    }
}
