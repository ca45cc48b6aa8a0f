package dev.pando.storage.snapshot;

import dev.pando.core.StoredLog;
import dev.pando.core.TermRun;
import dev.pando.core.membership.ClusterId;
import dev.pando.storage.Disk;
import dev.pando.storage.files.ChecksummedText;
import dev.pando.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The file in which a closing member records its last committed entry. The log stores a commit index only together
 * with later entries, so it never shows that its own last entries are committed.
 *
 * <p>A repair, a restore or an older release may change the log and leave this file as it is. The file therefore names
 * the entry by cluster, index and term, which identify the whole log up to that entry (§3.5). It counts only if the log
 * has that entry. It is not fsynced, because a host writes one for each of its groups, and losing it is safe. One thread
 * at a time uses the file.
 */
public final class CommitFile {
    private static final String TITLE = "pando-committed ";
    private static final String FORMAT = "1";
    private static final String CLUSTER = "cluster";
    private static final String INDEX = "index";
    private static final String TERM = "term";

    private final Disk disk;
    private final Path path;
    private final String cluster;

    public CommitFile(Disk disk, Path groupFolder, ClusterId cluster) {
        this.disk = disk;
        this.path = groupFolder.resolve("committed");
        this.cluster = cluster.toString();
    }

    /** Overwrites the file in place. */
    public void write(long index, long term) throws IOException {
        List<String> lines = List.of(TITLE + FORMAT, CLUSTER + " " + cluster, INDEX + " " + index, TERM + " " + term);
        byte[] bytes = ChecksummedText.encode(String.join("\n", lines) + "\n");
        DurableFiles.overwriteWithoutSync(disk, path, bytes);
    }

    /** Returns the log with the recorded commit index, or unchanged if the file proves no higher one. */
    public StoredLog applyTo(StoredLog log) throws IOException {
        if (!disk.exists(path)) {
            return log;
        }
        ChecksummedText text = ChecksummedText.read(disk, path, TITLE, FORMAT);
        if (text == null || !cluster.equals(text.optional(CLUSTER))) {
            return log;
        }
        long index = number(text, INDEX);
        long term = number(text, TERM);
        if (index <= log.commitIndex() || index > log.lastIndex() || termAt(log, index) != term) {
            return log;
        }
        return new StoredLog(
                log.snapshot(),
                log.baseIndex(),
                log.baseTerm(),
                log.runs(),
                log.lastIndex(),
                log.lastTimeMs(),
                log.configurations(),
                index);
    }

    private long number(ChecksummedText text, String name) throws IOException {
        try {
            return Long.parseLong(text.required(name));
        } catch (IllegalArgumentException e) {
            throw new IOException(path + " has no valid " + name + ".", e);
        }
    }

    private static long termAt(StoredLog log, long index) {
        long term = log.baseTerm();
        for (TermRun run : log.runs()) {
            if (run.firstIndex() <= index) {
                term = run.term();
            }
        }
        return term;
    }
}
