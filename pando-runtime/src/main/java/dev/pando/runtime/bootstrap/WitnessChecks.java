package dev.pando.runtime.bootstrap;

import dev.pando.StartException;
import dev.pando.internal.FailureCause;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.storage.directory.Identity;
import java.nio.file.Path;

/**
 * A <em>witness</em> is a member that votes but runs no state machines; the other members are <em>full</em> members. A
 * member keeps that role once it has joined. These checks reject a start that does not fit the role, before anything is
 * written. Stateless.
 */
public final class WitnessChecks {

    private WitnessChecks() {}

    static void checkBootstrap(NodeOptions options) {
        if (options.isWitness()) {
            throw new StartException("A witness() (--witness) cannot start a cluster or restore a backup. Do that on a"
                    + " full member, and have the witness join it, or list both among the peers.");
        }
    }

    /** Checks the options of a host, or of one of its groups. */
    public static void checkHost(NodeOptions options) {
        if (options.isWitness()) {
            throw new StartException("Hosts and their groups do not support witness() (--witness). Remove the option.");
        }
    }

    /**
     * Returns whether the options ask for another role than the stored one, and may change it because the member has
     * never finished joining. The caller must also check that the log is empty.
     */
    static boolean correctsRole(NodeOptions options, Identity stored) {
        boolean isRoleDifferent = stored.admission().isWitness() != options.isWitness();
        boolean hasNeverJoined = stored.state() == Identity.State.JOINING;
        boolean isReadReplica = stored.admission().isReplica();
        boolean usesDefaultStore = options.logStore() == null;
        return isRoleDifferent && hasNeverJoined && !isReadReplica && usesDefaultStore;
    }

    static void checkStoredRole(NodeOptions options, Identity stored, Path directory) {
        boolean wasWitness = stored.admission().isWitness();
        if (wasWitness == options.isWitness()) {
            return;
        }
        String role = wasWitness ? "a witness. Start it with" : "a full member. Start it without";
        throw FailureCause.unusableData("The data in " + directory + " belongs to " + role + " witness() (--witness)."
                + " To change the role, remove member " + stored.member().brief() + " if the cluster lists it,"
                + " move this directory away, and join with an empty data directory. Nothing was changed.");
    }
}
