package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.STORAGE;

import java.util.List;

/** Mutants that omit an fsync. */
final class FsyncMutants {
    private static final String REAL_DISK = "Simulation does not use the real disk.";

    private FsyncMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                            "real-files-are-never-forced",
                            "No file on the real disk is fsynced.",
                            STORAGE.edit("FileDiskFile", "writer.force(false);", "writer.size();"))
                    .ruleTestsAlone(REAL_DISK),
            Mutant.of(
                            "real-folders-are-synced-on-windows-only",
                            "No directory on the real disk is fsynced.",
                            STORAGE.edit("FileDisk", "this(osName.startsWith(", "this(!osName.startsWith("))
                    .ruleTestsAlone(REAL_DISK),
            Mutant.of(
                            "active-segment-is-never-forced",
                            "The file opened for direct I/O is not fsynced, so entries can stay in the drive cache.",
                            STORAGE.edit(
                                    "FileDiskFile",
                                    "writer.force(false);",
                                    "if (!path.toString().endsWith(\".log\")) { writer.force(false); }"))
                    .ruleTestsAlone(REAL_DISK),
            Mutant.of(
                            "new-directory-is-not-synced",
                            "The parent of a new directory is not fsynced.",
                            STORAGE.edit("FileDisk", "if (parent != null) {", "if (false) {"))
                    .ruleTestsAlone(REAL_DISK),
            Mutant.of(
                            "directory-of-a-killed-process-is-not-synced",
                            "A directory that a killed process created is used without an fsync of its parent.",
                            STORAGE.edit("FileDisk", "syncParentOfExisting(existing);", ""))
                    .ruleTestsAlone(REAL_DISK),
            Mutant.of(
                    "copy-before-recovery-is-not-synced",
                    "The files of the copy made before a recovery are not fsynced.",
                    STORAGE.edit("directory/FolderCopy", "target.sync();", "")),
            Mutant.of(
                    "copy-directory-is-not-synced",
                    "The directories of the copy made before a recovery are not fsynced.",
                    STORAGE.edit("directory/FolderCopy", "disk.syncDirectory(to);", "")),
            Mutant.of(
                    "received-snapshot-rename-is-not-synced",
                    "The log restarts after a received snapshot whose name is not durable.",
                    STORAGE.edit("snapshot/transfer/IncomingSnapshot", """
                            disk.rename(path, target);
                            disk.syncDirectory(folder);
                            """, "disk.rename(path, target);")),
            Mutant.of(
                    "replacement-snapshot-is-not-synced",
                    "The replacement of a corrupt snapshot is renamed without an fsync.",
                    STORAGE.edit("snapshot/transfer/SnapshotReplacement", """
                            try {
                            file.sync();
                            """, "try { file.size();")),
            Mutant.of(
                    "replacement-snapshot-rename-is-not-synced",
                    "The name of the replacement of a corrupt snapshot is not durable.",
                    STORAGE.edit(
                            "snapshot/SnapshotQuarantine",
                            "directory.renameDurably(received,",
                            "directory.disk.rename(received,")),
            Mutant.of(
                    "repaired-record-is-not-synced",
                    "A member does not fsync a record that it has repaired.",
                    STORAGE.edit("wal/repair/SegmentPatcher", """
                            file.write(body, records.get(i).offset());
                            }
                            file.sync();
                            """, "file.write(body, records.get(i).offset()); }")),
            Mutant.of(
                    "repaired-frames-are-not-synced",
                    "A member does not fsync frames that it has rebuilt.",
                    STORAGE.edit("wal/repair/SegmentPatcher", """
                            file.write(frames, range.offset());
                            file.sync();
                            """, "file.write(frames, range.offset());")));
}
