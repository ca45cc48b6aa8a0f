package dev.pando.runtime.bootstrap;

import dev.pando.RaftOptions;
import dev.pando.StartException;
import dev.pando.internal.FailureCause;
import dev.pando.storage.directory.Identity;
import java.nio.file.Path;

/** Rejects the starts that do not fit a member's role, before anything is written. Stateless. */
public final class WitnessChecks {

    private WitnessChecks() {}

    static void checkBootstrap(RaftOptions options) {
        if (options.isWitness()) {
            throw new StartException("A witness() (--witness) cannot start a cluster or restore a backup. Do that on a"
                    + " full member, and have the witness join it, or list both among the peers.");
        }
    }

    /** Checks the options of a host, or of one of its groups. */
    public static void checkHost(RaftOptions options) {
        if (options.isWitness()) {
            throw new StartException("Hosts and their groups do not support witness() (--witness). Remove the option.");
        }
    }

    /** Returns whether the options correct the role of a member that never joined. Its log must also be empty. */
    static boolean correctsRole(RaftOptions options, Identity stored) {
        return stored.admission().isWitness() != options.isWitness()
                && stored.state() == Identity.State.JOINING
                && !stored.admission().isReplica()
                && options.logStore() == null;
    }

    static void checkStoredRole(RaftOptions options, Identity stored, Path directory) {
        boolean wasWitness = stored.admission().isWitness();
        if (wasWitness == options.isWitness()) {
            return;
        }
        String role = wasWitness ? "a witness. Start it with" : "a full member. Start it without";
        throw FailureCause.unusableData("The data in " + directory + " belongs to " + role + " witness() (--witness)."
                + " To change the role, remove member " + stored.member().brief() + " if the cluster lists it, and"
                + " join with an empty data directory. Nothing was changed.");
    }
}
