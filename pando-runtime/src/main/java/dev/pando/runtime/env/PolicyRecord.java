package dev.pando.runtime.env;

import dev.pando.InvalidDataException;
import dev.pando.StartException;
import dev.pando.access.AccessControl;
import dev.pando.backup.BackupReader;
import dev.pando.storage.Disk;
import dev.pando.storage.access.PolicyMarker;
import dev.pando.storage.store.Notices;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Records in a server's data directory whether the server enforces an access policy, and rejects a later start that
 * omits the policy. Thread-safe: the loop that reloads the access file already runs while the server starts.
 */
public final class PolicyRecord {
    private final PolicyMarker marker;
    private final AccessControl access;
    private final Notices log;

    /** False until the start has saved the record. The directory may not be locked before that. */
    private boolean isStarted;

    /** Whether the server enforced a policy at the last attempt to save. */
    private boolean wasEnforcing;

    /** Whether that attempt failed. */
    private boolean hasFailed;

    public PolicyRecord(Disk disk, Path directory, AccessControl access, Notices log) {
        this.marker = new PolicyMarker(disk, directory);
        this.access = access;
        this.log = log;
    }

    /** @throws StartException if the last run enforced a policy, and the options omit it */
    public void check(NodeOptions options) {
        if (PolicyRequirement.isOmitted(access.status(), options) && isMarked()) {
            throw new StartException("This server has no access policy, but its last run in " + marker.directory()
                    + " enforced one. " + PolicyRequirement.REMEDY);
        }
    }

    /** @throws StartException if the cluster of a backup enforced a policy, and the options omit it */
    public void checkRestore(String backupName, BackupReader.Summary backup, NodeOptions options) {
        if (backup.isPolicyEnforced() && PolicyRequirement.isOmitted(access.status(), options)) {
            throw new StartException("This server has no access policy, but the cluster of " + backupName
                    + " enforced one. Nothing was restored. " + PolicyRequirement.REMEDY);
        }
    }

    private boolean isMarked() {
        try {
            return marker.existsHereOrOnHost();
        } catch (IOException e) {
            throw new InvalidDataException(marker.directory() + " cannot be read: " + e, e);
        }
    }

    /** Records the present mode. A failure is only logged, because a server must be able to start on a full disk. */
    public synchronized void save() {
        save(PolicyRequirement.enforces(access.status()));
    }

    private synchronized void save(boolean isEnforcing) {
        isStarted = true;
        wasEnforcing = isEnforcing;
        try {
            if (isEnforcing) {
                marker.create();
            } else {
                marker.delete();
            }
            hasFailed = false;
        } catch (IOException e) {
            if (!hasFailed) {
                log.warn(
                        "Could not record in {} whether an access policy is enforced: {}",
                        marker.directory(),
                        e.toString());
            }
            hasFailed = true;
        }
    }

    /** Deletes the record that a single member's directory has brought to a host, which keeps one for all replicas. */
    public void leaveToHost() {
        save(/* isEnforcing= */ false);
    }

    /** Records a change of the access file's mode, and retries a failed save. */
    synchronized void update() {
        boolean hasChanged = wasEnforcing != PolicyRequirement.enforces(access.status());
        if (isStarted && (hasChanged || hasFailed)) {
            save();
        }
    }
}
