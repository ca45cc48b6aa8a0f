package dev.pando.storage.snapshot;

import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.files.DurableFiles;
import dev.pando.storage.snapshot.format.CheckpointInput;
import dev.pando.storage.snapshot.format.Manifest;
import dev.pando.storage.snapshot.format.SnapshotHeader;
import dev.pando.storage.snapshot.format.SnapshotInput;
import dev.pando.storage.snapshot.format.SnapshotNames;
import dev.pando.storage.snapshot.transfer.TransferCheckpoint;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.Finding;
import dev.pando.storage.store.SurveyedFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Verifies all snapshot files of one Raft group of a stopped member by reading each to its end. Changes nothing on
 * disk. Not thread-safe.
 */
public final class SnapshotVerifier {
    private final Disk disk;
    private final Path folder;
    private final long group;
    private final List<SurveyedFile> files = new ArrayList<>();
    private long coveredUpTo;

    /** The findings for each checkpoint file that a snapshot lists. */
    private final Map<Path, SurveyedFile> listed = new TreeMap<>();

    private SnapshotVerifier(Disk disk, Path folder, long group) {
        this.disk = disk;
        this.folder = folder;
        this.group = group;
    }

    public static SnapshotVerifier of(Disk disk, Path groupFolder, long group) throws IOException {
        SnapshotVerifier verifier = new SnapshotVerifier(disk, SnapshotNames.folder(groupFolder), group);
        List<String> names = disk.list(verifier.folder);
        for (String name : names) {
            if (SnapshotNames.checkpointFileId(name) == null) {
                verifier.read(name);
            }
        }
        verifier.files.addAll(verifier.listed.values());
        for (String name : names) {
            if (SnapshotNames.checkpointFileId(name) != null
                    && !verifier.listed.containsKey(verifier.folder.resolve(name))) {
                verifier.read(name);
            }
        }
        return verifier;
    }

    private void read(String name) throws IOException {
        if (name.equals("lost+found")) {
            return; // the directory is a mount point
        }
        Path path = folder.resolve(name);
        SnapshotNames.Named named = SnapshotNames.parse(name);
        try (Disk.File file = disk.open(path)) {
            if (named != null) {
                String contents = "entries 1 to " + named.index() + ", term " + named.term();
                files.add(new SurveyedFile(path, file.size(), contents, check(file, path, named)));
            } else if (name.equals(SnapshotNames.INCOMING_STATE)) {
                files.add(incoming(file, path));
            } else if (!name.equals(SnapshotNames.INCOMING) && !name.equals(DurableFiles.CEILINGS_MARKER)) {
                String note = SnapshotNames.isUnfinished(name)
                        ? "the snapshot was never finished; the next start deletes it."
                        : SnapshotNames.checkpointFileId(name) != null
                                ? "no intact snapshot lists this checkpoint file; the member deletes it unless a transfer needs it."
                                : "this file does not belong to Pando.";
                files.add(new SurveyedFile(path, file.size(), "unused data", List.of(Finding.note(path, 0, 0, note))));
            }
        }
    }

    private List<Finding> check(Disk.File file, Path path, SnapshotNames.Named name) throws IOException {
        try {
            SnapshotHeader.Found found = SnapshotHeader.read(file, path, group);
            name.checkMatches(found.header().point(), path);
            SnapshotInput.verify(file, path, found, file.size());
            boolean isObsolete =
                    SnapshotDirectory.list(disk, folder).stream().anyMatch(other -> other.index() > name.index());
            Manifest manifest = Manifest.read(file, path, found.header());
            // An obsolete snapshot's files may be deleted already. A corrupt one has its own finding.
            boolean hasItsFiles = isObsolete || areIntact(manifest);
            if (name.isSetAside() && !hasItsFiles) {
                return List.of();
            } else if (name.isSetAside()) {
                Path original = SnapshotNames.snapshot(folder, name.index(), name.term());
                return List.of(Finding.note(
                        path,
                        0,
                        0,
                        "the snapshot was marked as corrupt but is now intact; rename it to " + original.getFileName()
                                + " to use it again."));
            }
            coveredUpTo = Math.max(coveredUpTo, name.index());
            return List.of();
        } catch (StorageException e) {
            return List.of(Finding.of(e, path));
        }
    }

    private boolean areIntact(Manifest manifest) throws IOException {
        boolean areIntact = true;
        for (Manifest.Item item : manifest.files()) {
            Path path = SnapshotNames.checkpointFile(folder, item.id());
            List<Finding> findings = List.of();
            try (CheckpointInput in = new CheckpointInput(disk, folder, item, false, corruption -> {})) {
                in.copyTo(OutputStream.nullOutputStream(), () -> {});
            } catch (CorruptLogException e) {
                findings = List.of(Finding.of(e, path));
                areIntact = false;
            }
            listed.put(path, new SurveyedFile(path, item.bytes(), "checkpoint file " + item.path(), findings));
        }
        return areIntact;
    }

    private SurveyedFile incoming(Disk.File file, Path path) throws IOException {
        try {
            long index = TransferCheckpoint.indexIn(disk, path, group);
            String note = index == 0
                    ? "the transfer checkpoint is corrupt; the next start discards the partial snapshot,"
                            + " which is then fetched again."
                    : "the snapshot transfer was interrupted; it resumes when the member runs.";
            String contents = index == 0 ? "a partial snapshot" : "a partial snapshot of entries 1 to " + index;
            return new SurveyedFile(path, file.size(), contents, List.of(Finding.note(path, 0, 0, note)));
        } catch (StorageException e) {
            return new SurveyedFile(path, file.size(), "a partial snapshot", List.of(Finding.of(e, path)));
        }
    }

    public List<SurveyedFile> files() {
        return List.copyOf(files);
    }

    /** Returns the index of the newest intact snapshot file; 0 if there is none. */
    public long coveredUpTo() {
        return coveredUpTo;
    }
}
