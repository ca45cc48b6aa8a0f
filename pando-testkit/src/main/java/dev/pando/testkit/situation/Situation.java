package dev.pando.testkit.situation;

import dev.pando.testkit.LogUse;
import java.util.EnumSet;
import java.util.Set;

/**
 * A rare situation that serves as a coverage goal. A long series of runs that never reaches one has missed an important
 * case.
 */
public enum Situation {
    /** An entry was truncated because it conflicted with the leader's log. */
    ENTRY_TRUNCATED,
    /** A configuration entry was truncated, so the previous configuration applies again (§4.1). */
    CONFIGURATION_TRUNCATED,
    /** Two members were leaders at the same time, in different terms. */
    TWO_LEADERS_AT_ONCE,
    /** Two members were leaders at the same time during a network partition. */
    BOTH_HALVES_LEAD,
    /** A term passed without a leader, because of a split vote or a failed candidate. */
    TERM_WITHOUT_LEADER,
    /** A member that still had a leader rejected a pre-vote (§4.2.3). */
    PRE_VOTE_REFUSED,
    /** A leader stepped down because it received no responses from a quorum (§6.2). */
    LEADER_LOST_ITS_QUORUM,
    /** A leader learned of a later term. */
    LEADER_DEPOSED,
    /** A leader crashed, restarted and became leader again. */
    LED_AGAIN_AFTER_RESTART,
    /** A crash lost a term or vote that was not yet durable. */
    VOTE_LOST_IN_CRASH,
    /** A crash lost entries that were not yet durable. */
    TAIL_LOST_IN_CRASH,
    /** Entries that had not been reported durable survived a crash. */
    UNSYNCED_TAIL_SURVIVED,
    /** An entry of an earlier term was committed through an entry of the leader's term (§3.6.2; figure 3.7). */
    EARLIER_TERM_COMMITTED,
    /** A leader was elected whose log was shorter than that of a voter, but ended in a later term (§3.6.1). */
    SHORTER_LOG_WON,
    /** A follower rejected an append that did not match its log, and the leader backed up (§3.5). */
    LOGS_DID_NOT_MATCH,
    /** A follower was so far behind that entries were read from disk for it. */
    ENTRIES_READ_FOR_FOLLOWER,
    /** A follower committed an announced entry before its leader did. */
    FOLLOWER_COMMITTED_FIRST,
    /** A leader asked a follower how far it had synced, because a read waited for an announced entry. */
    READ_AWAITED_ANNOUNCED_ENTRY,
    /** A follower rejected a leader of an earlier term. */
    STALE_LEADER_REFUSED,
    /** A learner was added by one leader and promoted by another. */
    PROMOTED_ACROSS_LEADERS,
    /** A member crashed while it was a learner. */
    LEARNER_CRASHED,
    /** A leader crashed while its configuration change was uncommitted. */
    LEADER_CRASHED_IN_CHANGE,
    /** A leader committed its own removal (§4.2.2). */
    LEADER_REMOVED_ITSELF,
    /** The cluster grew from one voter to two. */
    GREW_FROM_ONE_TO_TWO,
    /** The cluster shrank from two voters to one. */
    SHRANK_FROM_TWO_TO_ONE,
    /** A removed server asked for votes, and was told of its removal. */
    REMOVED_SERVER_CAMPAIGNED,
    /** Leadership was transferred, and the target was elected (§3.10). */
    LEADERSHIP_TRANSFERRED,
    /** A majority of the voters was down. */
    MAJORITY_DOWN,
    /** All voters were down. */
    ALL_DOWN,
    /** A member's storage failed, and it stopped. */
    STORAGE_FAILED,
    /** A member refused to start, or stopped, because its data was corrupt. */
    DAMAGE_FOUND,
    /** A corrupt log was repaired from other members at startup. */
    LOG_MENDED,
    /** Corrupt data was repaired while the member was running. */
    MENDED_IN_USE,
    /** A member that had lost its term and vote can vote again, because the lost vote can no longer matter. */
    VOTE_FOUND_AGAIN,
    /** A member lost all its data and was replaced by a new one. */
    MEMBER_REPLACED,
    /** A caller was told that the outcome of its operation is unknown. */
    OUTCOME_UNKNOWN,
    /** An operation completed only after a leader change. */
    ANSWERED_BY_ANOTHER_LEADER,
    /** C_old,new was committed: several members changed at once (§4.3). */
    CHANGED_JOINTLY,
    /** A leader was elected by both majorities of joint consensus (§4.3). */
    ELECTED_IN_JOINT,
    /** C_new was appended by a different leader than C_old,new. */
    JOINT_LEFT_BY_ANOTHER,
    /** A voter became a read replica. */
    VOTER_DEMOTED,
    /** A read replica became a voter. */
    REPLICA_PROMOTED,
    /** A new member replaced one that had lost its disk, at the same address. */
    REPLACED_IN_PLACE,
    /** A member's new address was committed. */
    MOVED,
    /** The protocol level was raised, because all members supported the next one. */
    LEVEL_RAISED,
    /** An older version refused to start on a log with an unsupported protocol level. */
    OLDER_VERSION_REFUSED,
    /** A leader committed its own new address. */
    LEADER_MOVED,
    /** A member compacted its log (§5.1). */
    LOG_COMPACTED,
    /** A snapshot replaced a member's log. */
    SNAPSHOT_INSTALLED,
    /** A snapshot was fetched from a member other than the leader. */
    SNAPSHOT_FROM_FOLLOWER,
    /** A snapshot replaced entries that were never committed. */
    INSTALLED_OVER_CONFLICT,
    /** A new member started by installing a snapshot. */
    JOINED_BY_SNAPSHOT,
    /** A member crashed or stopped while installing a snapshot. */
    CRASHED_IN_INSTALL,
    /** A listener fell behind compaction and restarted from a snapshot. */
    LISTENER_FELL_BEHIND,
    /** A client session expired because it had no log entries for too long (§6.3). */
    CLIENT_SESSION_EXPIRED,
    /** A state machine halted at a command that it could not apply. */
    MACHINES_HALTED,
    /** A state machine resumed after an operator skipped a command. */
    COMMAND_SKIPPED,
    /** A leader served a read index based only on its lease (§6.4.1). */
    READ_BY_LEASE,
    /** A bad command failed as not done. */
    BAD_COMMAND_REJECTED,
    /** All members and clients used one state machine while another was halted. */
    SERVED_BESIDE_HALT,
    /** An operator retired a halted state machine. */
    MACHINE_RETIRED,
    /** A member refused to resume with state machines that contradict its data. */
    MISMATCHED_RESUME_REJECTED,
    /** The cluster rejected a joiner because of its state machines. */
    MISMATCHED_JOIN_REJECTED,
    /** An unused state machine left the catalog, because a member came back without it. */
    UNUSED_MACHINE_WITHDRAWN,
    /** A state machine's snapshot or view threw. */
    SNAPSHOT_THREW,
    /** A timer entry fired a deadline. */
    DEADLINE_FIRED_WITHOUT_COMMAND,
    /** A timer entry fired a deadline that was set in an earlier term. */
    DEADLINE_FIRED_BY_ANOTHER_LEADER,
    /** A join failed because a state machine halted on the new member alone. */
    UNHEALTHY_JOIN_FAILED,
    /** An unhealthy leader transferred its leadership to a healthy voter. */
    UNHEALTHY_LEADER_REPLACED,
    /** A state machine halted because its results differed from the voters'. */
    DIVERGED_MEMBER_HALTED,
    /** A state machine halted because it could not restore a snapshot. */
    RESTORE_FAILED,
    /** A new member with a corrected state machine applied a command that a later entry skips. */
    SKIPPED_COMMAND_UNDONE,
    /** A follower suspected that its leader was down, because it could not connect, while that leader was running. */
    LEADER_FALSELY_SUSPECTED,

    // These need witnesses.

    /** A witness became the leader. */
    WITNESS_ELECTED,
    /** A witness became the leader while no running full member had the last committed application entry. */
    ONLY_WITNESS_HAD_NEWEST_ENTRIES,
    /** A full member fetched a snapshot from a witness that was the leader. */
    SNAPSHOT_FROM_LEADING_WITNESS,
    /** The operator recovered a cluster from a witness's data. */
    RECOVERED_FROM_WITNESS,

    // These need state machines in files.

    /** A state machine was opened on the files of a checkpoint. */
    OPENED_FROM_CHECKPOINT,
    /** A process ended while a state machine's files were newer than its last checkpoint. */
    CRASHED_AFTER_BATCH,
    /** A process ended between the call for a checkpoint and its task. */
    CRASHED_IN_CHECKPOINT,
    /** A process ended before it had renamed a new snapshot. */
    CRASHED_BEFORE_RENAME,
    /** A process ended while it received a checkpoint file. */
    CRASHED_IN_FILE_TRANSFER,
    /** A checkpoint was taken while the disk was full. */
    CHECKPOINT_ON_FULL_DISK,
    /** A stored checkpoint file was corrupted or truncated. */
    CHECKPOINT_FILE_CORRUPTED,
    /** A state machine was closed with buffered writes, because a command had failed. */
    BATCH_DISCARDED,
    /** A command was applied while a concurrent read was open. */
    READ_OVERLAPPED_COMMAND,

    // The rest need hosts.

    /** A replica became quiescent. */
    QUIESCED,
    /** A leader became quiescent while one of its group's members was down. */
    QUIESCED_WITHOUT_MEMBER,
    /** A local request woke a replica. */
    WOKEN_BY_REQUEST,
    /** A Raft message woke a replica. */
    WOKEN_BY_MESSAGE,
    /** A peer that had woken, or that forwarded a request, woke a replica. */
    WOKEN_BY_PEER,
    /** A follower woke because its leader's host was unresponsive or stalled. */
    WOKEN_BY_SILENT_HOST,
    /** A follower woke because the channel to its leader had closed. */
    WOKEN_BY_CLOSED_CHANNEL,
    /** A leader woke because it had lost its quorum. */
    WOKEN_BY_LOST_QUORUM,
    /** A replica woke because a component had work that needs ticks. */
    WOKEN_BY_PENDING_WORK,
    /** A host repeated writes from its journal. */
    JOURNAL_REPLAYED,
    /** A replay ignored a torn write. */
    JOURNAL_TORN,
    /** A replay found corruption. */
    JOURNAL_CORRUPT,
    /** A checkpoint advanced the journal's mark. */
    JOURNAL_CHECKPOINTED,
    /** A record did not fit into the journal. */
    JOURNAL_FULL,
    /** A file's records were cancelled before a change that bypasses the journal. */
    JOURNAL_CANCELLED,
    /** A log with large writes began to write its segment directly. */
    JOURNAL_BYPASSED,
    /** A checkpoint set the records of a failed replica aside. */
    JOURNAL_SET_ASIDE,
    /** A host crashed while it opened its directory or replayed its journal. */
    CRASHED_IN_REPLAY,
    /** A host stopped because its disk had failed. */
    HOST_STOPPED,
    /** A replica failed while its host kept running. */
    REPLICA_FAILED,
    /** A closed or failed replica was resumed while its host kept running. */
    REPLICA_RESUMED,
    /** A replica that had lost data was replaced on the same host. */
    REPLICA_REPLACED,
    /** A replica left its group. */
    REPLICA_LEFT,
    /** A replica was removed by another member. */
    REPLICA_REMOVED,
    /** The files of a replica that could not learn of its removal were discarded. */
    REPLICA_DISCARDED,
    /** A replica's move to another host completed. */
    REPLICA_MOVED,
    /** A group was deleted. */
    GROUP_DELETED,
    /** A name was started as a second cluster. */
    GROUP_RECREATED,

    // The rest need a fleet.

    /** A controller took over while an operation was running. */
    OPERATION_INHERITED,
    /** An operation was cancelled. */
    OPERATION_CANCELLED,
    /** A cluster was bound to a name, but given up before its activation. */
    CREATION_ABANDONED,
    /** A drain moved all replicas off a host. */
    HOST_DRAINED,
    /** The controller rebuilt a replica of a host that stayed down. */
    HOST_REPLACED,

    // The rest need a simulated operator.

    /** The operator recovered a cluster or a group, or rebuilt a fleet. */
    RECOVERY_RAN,
    /** The operator recovered a copy of a member's directory on another machine. */
    COPY_RECOVERED,
    /** A member stopped because its cluster gave way to a successor, or at its first start after a recovery. */
    MEMBER_DISPLACED,
    /** The operator declared a recovery to be a clone. */
    CLONE_MADE,
    /** A member raised the alarm because the original of an undeclared recovery ran in the old cluster. */
    RECOVERY_CONFLICT,
    /** The operator gave up the old cluster through a running member of its successor. */
    OLD_CLUSTER_GIVEN_UP,
    /** The operator dismissed the alarm about a recovery's conflict. */
    CONFLICT_DISMISSED,
    /** The operator started a cluster from a backup. */
    BACKUP_RESTORED,
    /** A member got an earlier copy of its directory. */
    DISK_ROLLED_BACK,
    /** All members of a cluster were restored from volume snapshots. */
    VOLUMES_RESTORED,
    /** A member stopped because its cluster had a second history. */
    SECOND_HISTORY_FOUND,
    /** A member stopped because another process ran on a copy of its directory. */
    DUPLICATE_REFUSED,
    /** The operator let a refused directory start again. */
    DUPLICATE_OVERRIDDEN,
    /** A client found several clusters and no record, so the operator had to choose. */
    CLUSTER_CHOSEN,
    /** A machine that a recovery had declared lost ran again with its data. */
    LOST_HOST_RETURNED,
    /** The operator rebuilt a fleet's metadata group. */
    FLEET_REBUILT,
    /** A host's disk was put back to an earlier copy. */
    HOST_ROLLED_BACK,
    /** A host's disk was copied to a machine with another address. */
    HOST_COPIED,
    /** A host that was running an outdated replica reached another host again, but not the controller. */
    OUTDATED_REPLICA_RECONNECTED,
    /** The operator gave a group's name to a cluster. */
    CLUSTER_ADOPTED,
    /** The operator restored a group from a backup. */
    GROUP_RESTORED,
    /** The operator applied a remedy from a fleet's listing. */
    FLEET_REMEDY_APPLIED,

    // The rest need faulty applications.

    /** A factory returned an instance that had applied commands. */
    INSTANCE_REUSED,
    /** A state machine threw while it handled a deadline. */
    DEADLINE_FAILED,
    /** The operator postponed a failing deadline. */
    DEADLINE_POSTPONED,
    /** A request to skip an entry was rejected. */
    SKIP_REJECTED,
    /** The operator tried to skip a command that a responsive member had applied. */
    SKIP_OF_APPLIED_COMMAND,
    /** A caller got a wrong result before the divergence was detected. */
    WRONG_RESULT_BEFORE_DETECTION,
    /** A member restarted while its state was known to be wrong. */
    DIVERGED_MEMBER_RESTARTED,
    /** A diverged member served the right state again, without losing its directory. */
    DIVERGED_MEMBER_HEALED,
    /** Members that encode results differently served together. */
    RESULT_ENCODINGS_MIXED,
    /** A command was applied with a later version than the first. */
    MACHINE_VERSION_ACTIVATED,
    /** A member did not start, because its code was older than the active version. */
    OLD_CODE_REJECTED,
    /** A method other than {@code apply} and {@code onDeadline} threw. */
    HOOK_THREW,
    /** A member was unready because its store stalled. */
    MEMBER_STUCK,
    /** A store reported corruption. */
    STORE_CORRUPTED,
    /** The operator emptied a member's directory, and a new member took its place. */
    MEMBER_WIPED,
    /** A rollout that waited for readiness reached all members. */
    ROLLOUT_FINISHED,
    /** A member that had replayed a wrong result was not ready. */
    WRONG_REPLAY_KEPT_UNREADY,
    /** A member showed an alarm that was raised before the member restarted. */
    ALARM_OUTLASTED_RESTART,
    /** The operator replaced a member's state. */
    STATE_REPLACED,
    /** The operator dismissed a dispute. */
    DISPUTE_DISMISSED;

    /** The situations of other runs that a run with faulty applications must also reach. */
    private static final Set<Situation> ALSO_OF_FAULTY_APPS = EnumSet.of(
            MACHINES_HALTED, COMMAND_SKIPPED, MACHINE_RETIRED, DIVERGED_MEMBER_HALTED, BACKUP_RESTORED, RECOVERY_RAN);

    private static final Set<Situation> OF_ALL_OPERATORS = EnumSet.of(RECOVERY_RAN, LOST_HOST_RETURNED);

    private static final Set<Situation> OF_CLUSTER_OPERATORS = EnumSet.of(
            COPY_RECOVERED,
            MEMBER_DISPLACED,
            CLONE_MADE,
            RECOVERY_CONFLICT,
            OLD_CLUSTER_GIVEN_UP,
            CONFLICT_DISMISSED,
            BACKUP_RESTORED,
            DISK_ROLLED_BACK,
            VOLUMES_RESTORED,
            SECOND_HISTORY_FOUND,
            DUPLICATE_REFUSED,
            DUPLICATE_OVERRIDDEN,
            CLUSTER_CHOSEN,
            COMMAND_SKIPPED,
            MACHINE_RETIRED);

    private static final Set<Situation> OF_FLEET_OPERATORS = EnumSet.range(FLEET_REBUILT, FLEET_REMEDY_APPLIED);

    private static final Set<Situation> OF_WITNESSES = EnumSet.range(WITNESS_ELECTED, RECOVERED_FROM_WITNESS);
    private static final Set<Situation> OF_FILES = EnumSet.range(OPENED_FROM_CHECKPOINT, READ_OVERLAPPED_COMMAND);
    private static final Set<Situation> OF_FLEETS = EnumSet.range(OPERATION_INHERITED, HOST_REPLACED);
    private static final Set<Situation> OF_STANDALONE_HOSTS = EnumSet.of(REPLICA_DISCARDED);

    private static final Set<Situation> OF_HOSTS = EnumSet.range(QUIESCED, HOST_REPLACED);

    /** The situations of a single cluster that a run of hosts must also reach. */
    private static final Set<Situation> ALSO_OF_HOSTS = EnumSet.of(
            ENTRY_TRUNCATED,
            TWO_LEADERS_AT_ONCE,
            TERM_WITHOUT_LEADER,
            LEADER_LOST_ITS_QUORUM,
            VOTE_LOST_IN_CRASH,
            TAIL_LOST_IN_CRASH,
            UNSYNCED_TAIL_SURVIVED,
            EARLIER_TERM_COMMITTED,
            ENTRIES_READ_FOR_FOLLOWER,
            LEARNER_CRASHED,
            LEADER_REMOVED_ITSELF,
            LEADERSHIP_TRANSFERRED,
            ALL_DOWN,
            LOG_COMPACTED,
            SNAPSHOT_INSTALLED,
            JOINED_BY_SNAPSHOT,
            CRASHED_IN_INSTALL,
            CLIENT_SESSION_EXPIRED,
            READ_BY_LEASE);

    private static final Set<Situation> OF_MACHINES = EnumSet.of(
            MACHINES_HALTED,
            COMMAND_SKIPPED,
            READ_BY_LEASE,
            BAD_COMMAND_REJECTED,
            SERVED_BESIDE_HALT,
            MACHINE_RETIRED,
            UNUSED_MACHINE_WITHDRAWN,
            SNAPSHOT_THREW,
            DEADLINE_FIRED_WITHOUT_COMMAND,
            DEADLINE_FIRED_BY_ANOTHER_LEADER,
            UNHEALTHY_JOIN_FAILED,
            UNHEALTHY_LEADER_REPLACED,
            DIVERGED_MEMBER_HALTED,
            RESTORE_FAILED,
            SKIPPED_COMMAND_UNDONE);
    private static final Set<Situation> OF_LISTENERS = EnumSet.of(LISTENER_FELL_BEHIND);

    /** Returns whether a long series of runs of hosts must reach this situation. */
    public boolean isGoalWithGroups(boolean standalone) {
        return (OF_HOSTS.contains(this) || ALSO_OF_HOSTS.contains(this))
                && !(standalone ? OF_FLEETS : OF_STANDALONE_HOSTS).contains(this);
    }

    /** Returns whether a long series of runs with a simulated operator must reach this situation. */
    public boolean isGoalWithOperator(boolean withGroups) {
        return OF_ALL_OPERATORS.contains(this)
                || (withGroups ? OF_FLEET_OPERATORS : OF_CLUSTER_OPERATORS).contains(this);
    }

    /** Returns whether a long series of runs with faulty applications must reach this situation. */
    public boolean isGoalWithFaultyApps(boolean withWitnesses) {
        if (withWitnesses) {
            return compareTo(ROLLOUT_FINISHED) >= 0;
        }
        return compareTo(INSTANCE_REUSED) >= 0 || ALSO_OF_FAULTY_APPS.contains(this);
    }

    /** Returns whether a long series of runs with witnesses must reach this situation. */
    public boolean isGoalWithWitnesses(LogUse use, boolean withOperator) {
        if (this == RECOVERED_FROM_WITNESS) {
            return withOperator;
        }
        if (withOperator) {
            return isGoalWithOperator(false);
        }
        return OF_WITNESSES.contains(this) || canOccurWith(use);
    }

    /** Returns whether this situation can occur in a single cluster of full members with the given use of the log. */
    public boolean canOccurWith(LogUse use) {
        boolean needsOperator = compareTo(RECOVERY_RAN) >= 0;
        if (needsOperator
                || OF_HOSTS.contains(this)
                || OF_WITNESSES.contains(this)
                || (OF_FILES.contains(this) && use != LogUse.FILES)) {
            return false;
        }
        return switch (use) {
            case ANY -> true;
            case MACHINES, FILES -> !OF_LISTENERS.contains(this);
            case RAW -> !OF_MACHINES.contains(this);
        };
    }
}
