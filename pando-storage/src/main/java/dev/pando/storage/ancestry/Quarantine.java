package dev.pando.storage.ancestry;

import dev.pando.core.membership.MemberId;
import java.nio.file.Path;

/**
 * Why a member must not start with its data, although that data may be the newest. Only an operator ends a quarantine.
 */
public enum Quarantine {
    /** The member is not in quarantine. */
    NONE,
    /** Another process was running as the same member, from another copy of the directory. */
    DUPLICATE,
    /** The member and its cluster have committed different entries at one index. */
    SECOND_HISTORY;

    /** Returns what has happened to the data in a directory, and what to do. */
    public String explain(MemberId member, Path directory) {
        return switch (this) {
            case NONE -> throw new IllegalStateException("Member " + member + " is not in quarantine.");
            case DUPLICATE ->
                "The directory " + directory + " was refused as a duplicate, because another process was running as"
                        + " member " + member + " from another copy of it. A data directory must not be used twice or"
                        + " copied. This one stays refused, and its data is kept. If the other copy is the right one,"
                        + " leave this one stopped. If this one is right, stop the other process permanently, and run"
                        + " `pando repair " + directory + " --override-duplicate` (in Java,"
                        + " RaftOptions.overrideDuplicate). On a host, add --group NAME.";
            case SECOND_HISTORY ->
                "Member " + member + " has stopped permanently, because its cluster has a second history: the other"
                        + " members have committed entries that contradict those in " + directory + ". That happens"
                        + " if disks are restored from snapshots of different moments. The data is kept, and may hold"
                        + " acknowledged writes that the others lack; `pando export` saves it as a backup. To continue"
                        + " with the others' history, move the directory to a safe place, and replace this member (on"
                        + " a host, export the replica, and run `pando groups replace`). To continue with this history"
                        + " instead, stop all members, and run `pando recover` on this directory.";
        };
    }
}
