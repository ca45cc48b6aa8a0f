package dev.pando.storage.snapshot;

import dev.pando.storage.Disk;
import dev.pando.storage.Finding;
import dev.pando.storage.StorageException;
import dev.pando.storage.SurveyedFile;
import dev.pando.storage.snapshot.format.SnapshotHeader;
import dev.pando.storage.snapshot.format.SnapshotInput;
import dev.pando.storage.snapshot.format.SnapshotNames;
import dev.pando.storage.snapshot.transfer.TransferCheckpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A group's snapshots, each read to its end, for whoever looks after a member that does not run. Changes nothing. */
public final class SnapshotVerifier {
    private final Disk disk;
    private final Path folder;
    private final long group;
    private final List<SurveyedFile> files = new ArrayList<>();
    private long coveredUpTo;

    private SnapshotVerifier(Disk disk, Path folder, long group) {
        this.disk = disk;
        this.folder = folder;
        this.group = group;
    }

    /** Reads all of them. */
    public static SnapshotVerifier of(Disk disk, Path groupFolder, long group) throws IOException {
        SnapshotVerifier survey = new SnapshotVerifier(disk, SnapshotNames.folder(groupFolder), group);
        for (String name : disk.list(survey.folder)) {
            survey.read(name);
        }
        return survey;
    }

    private void read(String name) throws IOException {
        Path path = folder.resolve(name);
        SnapshotNames.Named named = SnapshotNames.parse(name);
        try (Disk.File file = disk.open(path)) {
            if (named != null) {
                String holds = "entries 1 to " + named.index() + ", term " + named.term();
                files.add(new SurveyedFile(path, file.size(), holds, check(file, path, named)));
            } else if (name.equals(SnapshotNames.INCOMING_STATE)) {
                files.add(incoming(file, path));
            } else if (!name.equals(SnapshotNames.INCOMING)) {
                String what = SnapshotNames.isUnfinished(name)
                        ? "it was never finished; the next start deletes it."
                        : "it is none of Pando's files.";
                files.add(new SurveyedFile(
                        path, file.size(), "nothing that is needed", List.of(Finding.note(path, 0, 0, what))));
            }
        }
    }

    private List<Finding> check(Disk.File file, Path path, SnapshotNames.Named name) throws IOException {
        try {
            SnapshotHeader.Found found = SnapshotHeader.read(file, path, group);
            FileSnapshotStore.checkName(found.header().point(), path, name);
            try (SnapshotInput input = new SnapshotInput(file, path, found, file.size())) {
                while (input.next() != null) {
                    // each chunk is checked as it is read
                }
            }
            if (name.isSetAside()) {
                Path former = SnapshotNames.snapshot(folder, name.index(), name.term());
                return List.of(Finding.note(
                        path,
                        0,
                        0,
                        "it was found damaged, and is whole now: renamed to " + former.getFileName()
                                + " it is used again."));
            }
            coveredUpTo = Math.max(coveredUpTo, name.index());
            return List.of();
        } catch (StorageException e) {
            return List.of(Finding.of(e, path));
        }
    }

    private SurveyedFile incoming(Disk.File file, Path path) throws IOException {
        try {
            long index = TransferCheckpoint.indexIn(disk, path, group);
            String what = index == 0
                    ? "it is damaged; the next start drops what has come of the snapshot, which is fetched once more."
                    : "its transfer was broken off, and goes on when the member runs.";
            String holds = index == 0 ? "a snapshot in part" : "a part of the snapshot of entries 1 to " + index;
            return new SurveyedFile(path, file.size(), holds, List.of(Finding.note(path, 0, 0, what)));
        } catch (StorageException e) {
            return new SurveyedFile(path, file.size(), "a snapshot in part", List.of(Finding.of(e, path)));
        }
    }

    /** The snapshots, and what else is in their folder. */
    public List<SurveyedFile> files() {
        return List.copyOf(files);
    }

    /** The index of the newest that is sound; 0 if there is none. */
    public long coveredUpTo() {
        return coveredUpTo;
    }
}
