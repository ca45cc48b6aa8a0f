package dev.pando.host.runtime;

import dev.pando.InvalidDataException;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.Failures;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.host.ReplicaRecord;
import dev.pando.storage.host.ReplicaRecord.State;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * The catalog records and directories of one group name on a host. The latest record is the current replica. An earlier
 * one is a tombstone or a replica that is being replaced, and is kept until its successor has joined. Files that
 * cannot be deleted keep their record, so that the next start tries again. Runs on the replica's loop.
 */
final class ReplicaFiles {
    private final HostResources host;
    private final String group;
    private final List<ReplicaRecord> records;

    /** Whether the current replica has just been created, and its first launch has not ended. */
    private boolean isNew;

    /** @param records oldest first */
    ReplicaFiles(HostResources host, String group, List<ReplicaRecord> records) {
        this.host = host;
        this.group = group;
        this.records = new ArrayList<>(records);
    }

    boolean isEmpty() {
        return records.isEmpty();
    }

    /** Whether there is a replica, as opposed to nothing or a tombstone. */
    boolean hasReplica() {
        return is(State.CREATING) || is(State.ACTIVE);
    }

    /** Whether the replica is in its first launch, and the name has no files from before that launch. */
    boolean hasOnlyNewFiles() {
        return isNew && records.stream().filter(record -> !isTombstone(record)).count() == 1;
    }

    boolean is(State state) {
        return !isEmpty() && current().state() == state;
    }

    ReplicaRecord current() {
        return records.get(records.size() - 1);
    }

    /** Returns the replica's identity; empty if it is missing or unusable, which starting the replica reports. */
    private Optional<Identity> usableIdentity(ReplicaRecord record) {
        try {
            return host.directory.identityOf(record);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Whether the replica has begun a join that it can continue. */
    boolean isJoining() {
        return is(State.CREATING)
                && usableIdentity(current())
                        .filter(identity -> !identity.admission().via().isEmpty())
                        .isPresent();
    }

    /** Returns the identity of an active replica, which must exist and be the one in the catalog. */
    Identity checkedIdentity() throws IOException {
        Identity identity = host.directory.identityOf(current()).orElseThrow(this::missing);
        MemberId expected = current().member();
        if (expected != null && !expected.equals(identity.member())) {
            throw new InvalidDataException(path() + " holds member " + identity.member() + ", but this host's member of"
                    + " group '" + group + "' is " + expected + ". Put the right files back, or replace the replica.");
        }
        return identity;
    }

    private InvalidDataException missing() {
        return new InvalidDataException("The files of group '" + group + "' are missing from " + path()
                + ". Put them back and resume the replica, or replace it.");
    }

    /** Returns the replica's member id, if the catalog or its files tell. */
    @Nullable MemberId member() {
        MemberId recorded = current().member();
        return recorded != null
                ? recorded
                : usableIdentity(current()).map(Identity::member).orElse(null);
    }

    /** Returns the cluster of the replica, or else of the one that it replaces; {@link ClusterId#UNKNOWN} if no file tells. */
    ClusterId cluster() {
        for (int i = records.size() - 1; i >= 0 && !isTombstone(records.get(i)); i--) {
            ClusterId cluster = clusterOf(records.get(i));
            if (!cluster.equals(ClusterId.UNKNOWN)) {
                return cluster;
            }
        }
        return ClusterId.UNKNOWN;
    }

    private ClusterId clusterOf(ReplicaRecord record) {
        return usableIdentity(record).map(Identity::cluster).orElse(ClusterId.UNKNOWN);
    }

    private static boolean isTombstone(ReplicaRecord record) {
        return record.state() == State.REMOVED || record.state() == State.DELETED;
    }

    /** Returns the member that a successor replaces: the latest that is known to have been in the group, if any. */
    @Nullable MemberId admittedMember() {
        for (int i = records.size() - 1; i >= 0; i--) {
            ReplicaRecord record = records.get(i);
            boolean isActive = record.state() == State.ACTIVE;
            if (!isActive && record.state() != State.CREATING) {
                return null;
            }
            MemberId member = record.member() != null
                    ? record.member()
                    : usableIdentity(record)
                            .filter(identity -> isActive || identity.hasHistory())
                            .map(Identity::member)
                            .orElse(null);
            if (member != null || isActive) {
                return member;
            }
        }
        return null;
    }

    private Path path() {
        return host.directory.pathOf(current());
    }

    void create() throws IOException {
        records.add(host.directory.create(group));
        isNew = true;
    }

    /** Records that the replica belongs to its group, and deletes its predecessors. */
    void activate(MemberId member) throws IOException {
        isNew = false;
        if (!is(State.ACTIVE) || current().member() == null) {
            save(current().withMember(member).withState(State.ACTIVE));
        }
        tidy(() -> {
            trashUnrelatedPredecessors();
            forgetPredecessors();
        });
    }

    /** Keeps the data of a predecessor that is not known to belong to the current replica's cluster. */
    private void trashUnrelatedPredecessors() throws IOException {
        for (int position = records.size() - 2; position >= 0; position--) {
            ReplicaRecord replaced = records.get(position);
            if (holdsLog(replaced) && !clusterOf(replaced).equals(clusterOf(current()))) {
                host.trash.add(replaced, "It was replaced, and may belong to another cluster than its successor.");
                records.remove(position);
            }
        }
    }

    private boolean holdsLog(ReplicaRecord record) throws IOException {
        Path directory = host.directory.pathOf(record);
        return record.state() == State.ACTIVE
                && !DataDirectory.groups(host.environment.disk(), directory).isEmpty();
    }

    /**
     * Ends a launch that did not complete the replica's creation. A member that has no entry has acknowledged nothing,
     * so no group counts on it, and its creation is undone. Any other is recorded, in case its files are lost.
     *
     * @param member null if none was started
     */
    void abandon(@Nullable MemberId member, boolean hasEntries) throws IOException {
        boolean wasNew = isNew;
        isNew = false;
        if (current().member() != null) {
            return;
        }
        if (member != null && hasEntries) {
            save(current().withMember(member));
        } else if (wasNew || hasNoHistory(/* isLogEmpty= */ member != null)) {
            forget(records.size() - 1);
        }
    }

    private boolean hasNoHistory(boolean isLogEmpty) throws IOException {
        Optional<Identity> identity = host.directory.identityOf(current());
        return identity.isEmpty()
                || identity.get().state() == Identity.State.RESTORING
                || (isLogEmpty && !identity.get().hasHistory());
    }

    /** Undoes the creations that a crash ended early. A member sends nothing until its identity is saved or restored. */
    void forgetUnstarted() throws IOException {
        while (is(State.CREATING) && current().member() == null && hasNoHistory(/* isLogEmpty= */ false)) {
            forget(records.size() - 1);
        }
    }

    /**
     * Leaves only a tombstone, or nothing in a fleet. The replica's removal must be committed.
     *
     * @param hasLeft whether the replica is known to have requested its removal
     */
    void bury(boolean hasLeft) throws IOException {
        isNew = false;
        if (!is(State.REMOVED)) {
            save(current().withState(State.REMOVED));
            host.log.logLimited(
                    hasLeft ? Level.INFO : Level.WARN,
                    hasLeft
                            ? "This host has left group '{}'. Deleting its replica's files."
                            : "This host's replica of group '{}' was removed from the group. Deleting its files.",
                    group);
        }
        if (host.environment.disk().exists(path())) {
            tidy(() -> host.journal.deleteFiles(current()));
        }
        tidy(host.directory.fleet().id().equals(ClusterId.UNKNOWN) ? this::forgetPredecessors : this::deleteAll);
    }

    /** Leaves nothing. The current record goes last, or a crash would make a predecessor current again. */
    void deleteAll() throws IOException {
        if (!is(State.DELETED)) {
            save(current().withState(State.DELETED));
        }
        if (records.size() > 1) {
            host.journal.deleteFiles(current()); // even if a predecessor's files cannot be deleted
            forgetPredecessors();
        }
        forget(0);
    }

    /** Like {@link #deleteAll}, but keeps the replica, and any that it was to replace, in the trash. */
    void trashAll(String reason) throws IOException {
        while (!isEmpty()) {
            ReplicaRecord oldest = records.get(0);
            if (isTombstone(oldest) || !host.environment.disk().exists(host.directory.pathOf(oldest))) {
                forget(0);
            } else {
                host.trash.add(oldest, reason);
                records.remove(0);
            }
        }
    }

    /** Makes a replica in the trash the current one. The name must have nothing but tombstones. */
    void untrash(long number) throws IOException {
        if (!isEmpty()) {
            deleteAll();
        }
        records.add(host.directory.trash().restore(number));
        isNew = false;
    }

    /** Retries {@link #deleteAll} for a record that says so. */
    void finishDeletion() {
        tidy(this::deleteAll);
    }

    private interface Deletion {
        void run() throws IOException;
    }

    /** Runs a deletion that nothing depends on. */
    private void tidy(Deletion deletion) {
        try {
            deletion.run();
        } catch (IOException e) {
            host.log.warn(
                    "Old files of group '{}' could not be deleted, and the host's next start tries again: {}",
                    group,
                    Failures.messageOf(e));
        }
    }

    /** Tries each predecessor, and then throws the last failure, if any. */
    private void forgetPredecessors() throws IOException {
        IOException failure = null;
        for (int position = records.size() - 2; position >= 0; position--) {
            try {
                forget(position);
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private void forget(int position) throws IOException {
        ReplicaRecord forgotten = records.get(position);
        host.journal.deleteFiles(forgotten);
        host.directory.forget(forgotten, host.directory.replicaDisk());
        records.remove(position);
    }

    private void save(ReplicaRecord changed) throws IOException {
        host.directory.save(changed);
        records.set(records.size() - 1, changed);
    }
}
