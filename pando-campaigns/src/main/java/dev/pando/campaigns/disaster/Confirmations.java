package dev.pando.campaigns.disaster;

import dev.pando.core.membership.ClusterId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Losing data is no bug if the operator has asked for it, for example by deleting a group. This class records the
 * destructive commands that the simulated operator has confirmed, and the clusters that each command covers.
 * {@link FleetCommands} adds them, and the checks consult them before they report a violation.
 */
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
        UNFENCE,
        /** The old hosts may stop, or leave a working fleet for its rebuild. */
        GIVE_UP_OLD
    }

    /** One command. It covers no cluster that appears after it has ended. */
    final class Confirmation {
        private final Kind kind;
        private Predicate<ClusterFacts> covers;

        private Confirmation(Kind kind, Predicate<ClusterFacts> covers) {
            this.kind = kind;
            this.covers = covers;
        }

        /** Limits the confirmation to the clusters that exist now, or withdraws it if the command had no effect. */
        void end(boolean mayHaveTakenEffect) {
            List<ClusterFacts> coveredNow =
                    clusters.values().stream().filter(covers).toList();
            covers = coveredNow::contains;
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
        return all.stream().anyMatch(confirmation -> confirmation.kind == kind);
    }

    boolean has(Kind kind, ClusterFacts cluster) {
        return all.stream().anyMatch(confirmation -> confirmation.kind == kind && confirmation.covers.test(cluster));
    }

    /** Returns whether the operator has allowed a name to pass from one cluster to another. */
    boolean allowsTransfer(ClusterFacts from, ClusterFacts to) {
        if (has(Kind.ADOPT, to)) {
            return true;
        }
        // A successor may have got the name without ever running, so a command that covers the successor counts too.
        return clusters.values().stream()
                .filter(owner -> owner == from || owner.succeeds(from))
                .anyMatch(owner -> has(Kind.DELETE, owner) || has(Kind.RESTORE, owner));
    }
}
