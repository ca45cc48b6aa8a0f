package dev.pando.storage.offline;

import dev.pando.storage.store.Finding;
import dev.pando.storage.store.SurveyedFile;
import java.nio.file.Path;
import java.util.List;

/**
 * The result of verifying a host's data directory.
 *
 * @param files the result for the catalog and for the journal
 * @param replicas the result for each replica, as it will be after the journal is replayed
 */
public record HostVerification(List<SurveyedFile> files, List<Replica> replicas) {
    public HostVerification {
        files = List.copyOf(files);
        replicas = List.copyOf(replicas);
    }

    /** The result for one replica. */
    public record Replica(String group, Path directory, Verification verification) {}

    /** Returns the findings of the catalog and the journal. */
    public List<Finding> findings() {
        return files.stream().flatMap(file -> file.findings().stream()).toList();
    }
}
