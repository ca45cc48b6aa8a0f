package dev.pando.storage.host;

import dev.pando.core.membership.MemberId;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.store.Notices;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads a host's catalog, and rebuilds the records that are corrupt. Runs on the thread that opens the host's
 * directory.
 *
 * <p>A rebuilt record is always {@link ReplicaRecord.State#ACTIVE}, the only state in which a replica is neither
 * deleted nor created again. The replica then resumes from its own files, or is reported as failed.
 */
record CatalogLoader(Disk disk, Path catalog, Path replicas, Notices notices) {

    /**
     * Returns a record for each catalog file.
     *
     * @param fileNames the names in the catalog's directory
     */
    List<ReplicaRecord> load(List<String> fileNames) throws IOException {
        List<ReplicaRecord> records = new ArrayList<>();
        Set<Long> numbers = new HashSet<>();
        List<ReplicaName> toRebuild = new ArrayList<>();
        for (String fileName : fileNames) {
            ReplicaName name = CatalogFile.replicaOf(fileName);
            if (name == null) {
                continue;
            }
            ReplicaRecord record = read(name);
            if (record != null && numbers.add(name.number())) {
                records.add(record);
            } else {
                toRebuild.add(name);
            }
        }
        for (ReplicaName name : toRebuild) {
            if (numbers.add(name.number())) {
                records.add(rebuild(name));
            }
        }
        return records;
    }

    /**
     * Reports the directories whose number has no record, and returns those numbers. Such a directory is never
     * adopted, because it may be a copy of a deleted replica or of another host's.
     */
    Set<Long> findUnlisted(Set<Long> listed) throws IOException {
        Set<Long> unlisted = new TreeSet<>();
        for (String directoryName : disk.list(replicas)) {
            ReplicaName name = ReplicaName.parse(directoryName);
            if (name != null && !listed.contains(name.number())) {
                unlisted.add(name.number());
                notices.warn(
                        "{} is not in the catalog, and is ignored. If it is a copy, move it out of the data directory."
                                + " If it is this host's current replica of group '{}', create the empty file {} and"
                                + " restart the host.",
                        replicas.resolve(directoryName),
                        name.group(),
                        new CatalogFile(disk, catalog, name).path());
            }
        }
        return unlisted;
    }

    /** Retries once, so that a transient read error does not replace a tombstone. */
    private @Nullable ReplicaRecord read(ReplicaName name) throws IOException {
        CatalogFile file = new CatalogFile(disk, catalog, name);
        ReplicaRecord record = file.read();
        return record != null ? record : file.read();
    }

    private ReplicaRecord rebuild(ReplicaName name) {
        CatalogFile file = new CatalogFile(disk, catalog, name);
        Path directory = replicas.resolve(name.toString());
        MemberId member = memberIn(directory);
        ReplicaRecord record = new ReplicaRecord(name.number(), name.group(), ReplicaRecord.State.ACTIVE, member);
        if (member == null) {
            notices.warn(
                    "{} is corrupt, and {} has no readable identity. Check the disk, then replace or"
                            + " discard this host's replica of group '{}'.",
                    file.path(),
                    directory,
                    name.group());
            return record;
        }
        notices.warn("{} was corrupt or empty, and is rebuilt from {}. Check the disk.", file.path(), directory);
        try {
            file.write(record);
        } catch (IOException e) {
            notices.warn("Could not write {}: {}. The next start rebuilds it again.", file.path(), e.toString());
        }
        return record;
    }

    private @Nullable MemberId memberIn(Path directory) {
        try {
            return DataDirectory.identityIn(disk, directory)
                    .map(Identity::member)
                    .orElse(null);
        } catch (StorageException e) {
            return null; // the replica reports the problem when it is resumed
        }
    }
}
