package dev.pando.testkit.disaster;

import dev.pando.core.membership.ClusterId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The destructive commands that the operator has confirmed, and the clusters that each of them names. */
final class Confirmations {
    private final Map<ClusterId, ClusterFacts> clusters;
    private final List<Confirmation> all = new ArrayList<>();

    /** What a command allows. */
    enum Kind {
        /** The cluster may lose its name and its files. */
        DELETE,
        /** The cluster may lose its name to a backup. */
        RESTORE,
        /** The cluster may take the name from any other. */
        ADOPT,
        /** Two fleets may become one. */
        MERGE,
        /** A copy of a host's directory may run. */
        UNFENCE
    }

    /** One command. It covers no cluster that appears after it has ended. */
    final class Confirmation {
        private final Kind kind;
        private Predicate<ClusterFacts> covers;

        private Confirmation(Kind kind, Predicate<ClusterFacts> covers) {
            this.kind = kind;
            this.covers = covers;
        }

        void end(boolean mayHaveTakenEffect) {
            covers = clusters.values().stream().filter(covers).toList()::contains;
            if (!mayHaveTakenEffect) {
                all.remove(this);
            }
        }
    }

    /** @param clusters a live view of the known clusters */
    Confirmations(Map<ClusterId, ClusterFacts> clusters) {
        this.clusters = clusters;
    }

    Confirmation begin(Kind kind, Predicate<ClusterFacts> covers) {
        Confirmation confirmation = new Confirmation(kind, covers);
        all.add(confirmation);
        return confirmation;
    }

    boolean has(Kind kind) {
        return all.stream().anyMatch(each -> each.kind == kind);
    }

    boolean has(Kind kind, ClusterFacts cluster) {
        return all.stream().anyMatch(each -> each.kind == kind && each.covers.test(cluster));
    }

    /** Returns whether the operator has allowed a name to pass from one cluster to another. */
    boolean allowsTransfer(ClusterFacts from, ClusterFacts to) {
        return has(Kind.ADOPT, to)
                || clusters.values().stream()
                        .filter(owner ->
                                owner == from || owner.succeeds(from)) // a successor may get the name and never run
                        .anyMatch(owner -> has(Kind.DELETE, owner) || has(Kind.RESTORE, owner));
    }
}
