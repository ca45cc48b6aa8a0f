package dev.pando.testkit.situation;

import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.Observer;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The list of all situation detectors. */
public final class Situations {
    private Situations() {}

    /**
     * Creates the detectors for one run.
     *
     * @param isPartitioned whether any network link is currently cut
     */
    public static List<Observer> detectors(
            ClusterHistory history, SituationCounter reached, BooleanSupplier isPartitioned) {
        return List.of(
                new ElectionSituations(history, reached, isPartitioned),
                new LogSituations(reached),
                new MembershipSituations(history, reached));
    }

    /** Creates the further detector for a run with witnesses. */
    public static Observer ofWitnesses(ClusterHistory history, SituationCounter reached) {
        return new WitnessSituations(history, reached);
    }
}
