package dev.pando;

import dev.pando.core.membership.ClusterId;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Something that is wrong with a fleet, a host or a group, and what an operator can do about it. Returned by
 * {@link GroupListing#troubles}.
 *
 * <p>A {@link Fleet} records its hosts and groups in a Raft group of its own, the <i>metadata group</i>. Each group's
 * name belongs to one <i>cluster</i>. A recovery or a restore creates a new cluster, so several may claim one name.
 *
 * @param group the group's name; empty if the trouble concerns a host or the fleet
 * @param cluster empty unless the trouble concerns one known cluster
 * @param host the host's address; empty unless the trouble concerns one host
 * @param description sentences for a person, which do not repeat the group's name
 * @param remedies alternatives, the least destructive first. Apply the first one whose condition holds, and then list
 *     the groups again. Empty if the trouble ends by itself, or together with another trouble of the listing
 * @apiNote Application API.
 */
public record Trouble(
        Kind kind, String group, Optional<ClusterId> cluster, String host, String description, List<Remedy> remedies) {

    public Trouble {
        remedies = List.copyOf(remedies);
    }

    /** The kinds of trouble, in the order in which to resolve them. Later releases may add kinds. */
    public enum Kind {
        /** Hosts were moved or recovered from a copy whose original runs too, and both sides serve. */
        RECOVERY_CONFLICT,
        /** A host of version 0.4 has found that the fleet was rebuilt from a copy of a host that still runs. */
        FLEET_IS_COPY,
        /** The fleet was rebuilt twice, and a host belongs to the other rebuild. */
        SECOND_REBUILD,
        /** A host has stopped all its replicas, because its data directory may exist twice. */
        HOST_FENCED,
        /** The metadata group has no quorum, so groups cannot be changed, or it has split into several quorums. */
        NO_METADATA_QUORUM,
        /**
         * Several clusters have one name, and no record decides between them. That happens if two hosts each started
         * the group before they formed a fleet, or if two merged fleets both had the name.
         */
        GROUP_CONFLICT,
        /** A recovered group does not serve until the metadata group gives it the name. */
        RECOVERY_PENDING,
        /** No replica of a group has survived. */
        GROUP_LOST,
        /** A group has no leader or no quorum. */
        GROUP_DOWN,
        /** A replica has its files, but does not run. */
        REPLICA_STOPPED,
        /** A replica has stopped with an error. */
        REPLICA_FAILED,
        /** A host does not have a replica that the group counts on. */
        REPLICA_MISSING,
        /** A group has an {@linkplain Alarm.Kind#DISPUTED alarm about disputed results}. */
        RESULTS_DISPUTED,
        /** A replica is {@linkplain Alarm.Kind#OUTVOTED outvoted}. */
        REPLICA_OUTVOTED,
        /**
         * A replica runs, but its state machine has halted, its disk has a problem, or it has a {@link Status.Failure}.
         */
        REPLICA_UNHEALTHY,
        /** A move or a removal has left a replica without a purpose. */
        REPLICA_SURPLUS,
        /** A host does not respond. */
        HOST_UNREACHABLE,
        /** A host was declared lost or was removed, and the fleet or a group still counts on it. */
        HOST_LOST,
        /** A host responds, but the metadata does not know it. */
        HOST_UNKNOWN,
        /** A host of another fleet runs at an address that this fleet uses. */
        HOST_UNRELATED,
        /** A host's disk is full or stalled. */
        HOST_UNHEALTHY,
        /** A recovered group still has one voter. */
        SINGLE_VOTER,
        /** The fleet keeps a cluster that does not own its name. */
        ORPHAN,
        /** A host keeps a deleted replica for a limited time. */
        TRASH;

        /** Returns whether a healthy fleet can have this kind of trouble. */
        public boolean isNotice() {
            return this == SINGLE_VOTER || this == ORPHAN || this == TRASH;
        }

        /** Returns the name that the CLI and the HTTP API use, such as {@code group-down}. */
        public String label() {
            return labelOf(this);
        }
    }

    /** What a remedy does. Later releases may add actions. */
    public enum Action {
        /** Start the host with its own data directory, or restore the network to it. */
        START_HOST,
        /** Stop the process at the host's address, and keep its data directory. */
        STOP_HOST,
        /** Fix the cause that the description names, and restart the host. */
        RESTART_HOST,
        /** Start a new host that joins the fleet. */
        ADD_HOST,
        /** Free space on the host's disk. */
        FREE_SPACE,
        /** Stop the host, recover its groups that have no majority without the lost hosts, and start it. */
        RECOVER_HOST,
        /** Stop the host, {@linkplain Recovery recover} its replica of the group, and start it. */
        RECOVER_GROUP,
        /** Back up the host's stopped replica from its files. */
        BACKUP,
        /** {@link Groups#resume}. */
        RESUME,
        /** {@link Groups#replace}. */
        REPLACE,
        /** {@link Groups#rebalance()}. */
        REBALANCE,
        /** {@link Groups#drain(String)}. */
        DRAIN,
        /** {@link Groups#removeHost}. */
        REMOVE_HOST,
        /** {@link Groups#rebuildFleet}. */
        REBUILD_FLEET,
        /** {@link Groups#ensure}, with three replicas. */
        ENSURE,
        /** {@link Groups#restore}. */
        RESTORE,
        /** Delete the cluster, or the whole group if the remedy names no cluster. */
        DELETE,
        /** Give the group's name to the cluster. */
        ADOPT,
        /** Take the host's fleet into this one. */
        MERGE,
        /** Lift the host's fence. */
        UNFENCE,
        /** {@link PandoClient#replaceState}, for the host's replica of the group. */
        REPLACE_STATE,
        /** {@link PandoClient#dismissAlarm}, for the group, or without one {@link Groups#dismissAlarm}. */
        DISMISS_ALARM,
        /** {@link Groups#giveUpOldHosts}. */
        GIVE_UP_OLD;

        /** Returns the name that the CLI and the HTTP API use, such as {@code remove-host}. */
        public String label() {
            return labelOf(this);
        }
    }

    /**
     * One step that an operator can take. Arguments that the action does not need are empty.
     *
     * @param condition when to choose this remedy, such as "if the host is permanently lost"; empty if it always applies
     * @param lostHosts the hosts that the step gives up, so choose it only if they are permanently lost
     * @param via the host to send the command to; empty for any host of the listed fleet
     */
    public record Remedy(
            Action action,
            String condition,
            String group,
            Optional<ClusterId> cluster,
            String host,
            List<String> lostHosts,
            String via) {

        public Remedy {
            lostHosts = List.copyOf(lostHosts);
        }

        /** Returns the step as a {@code pando} command, or as an instruction if no single command performs it. */
        public String command() {
            String ofCluster = cluster.map(id -> " --cluster " + id).orElse("");
            return switch (action) {
                case START_HOST -> "start host " + host;
                case STOP_HOST -> "stop the process at " + host + ", and keep its data directory";
                case RESTART_HOST -> "fix the cause, and restart host " + host;
                case ADD_HOST -> "start a new host with --join";
                case FREE_SPACE -> "free disk space on host " + host;
                case RECOVER_HOST -> whileStopped("recover --data DIR --lost " + String.join(",", lostHosts));
                case RECOVER_GROUP -> whileStopped("recover --data DIR --group " + group);
                case BACKUP ->
                    "on host " + host + ", run `pando export DIR --group " + group + ofCluster + " --to FILE`";
                case RESUME -> groups("resume " + group + " " + host);
                case REPLACE -> groups("replace " + group + " " + host);
                case REBALANCE -> groups("rebalance");
                case DRAIN -> groups("drain " + host);
                case REMOVE_HOST -> groups("remove-host " + host);
                case REBUILD_FLEET -> groups("rebuild-fleet");
                case ENSURE -> groups("create " + group + " --if-not-exists");
                case RESTORE -> groups("restore " + group + " --from DIR");
                case DELETE -> groups("delete " + group + ofCluster);
                case ADOPT -> groups("adopt " + group + ofCluster);
                case MERGE -> groups("merge " + host);
                case UNFENCE -> groups("unfence " + host);
                case REPLACE_STATE -> pando("replace-state " + host + " --yes --group " + group);
                case DISMISS_ALARM ->
                    group.isEmpty() ? groups("dismiss-alarm") : pando("dismiss-alarm --group " + group);
                case GIVE_UP_OLD -> groups("give-up-old");
            };
        }

        private String whileStopped(String arguments) {
            return "stop host " + host + ", run `pando " + arguments
                    + "` there, repeat it with --yes, and start the host";
        }

        private String groups(String arguments) {
            return pando("groups " + arguments);
        }

        private String pando(String arguments) {
            return "pando " + arguments + (via.isEmpty() ? "" : " --via " + via);
        }
    }

    private static String labelOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
