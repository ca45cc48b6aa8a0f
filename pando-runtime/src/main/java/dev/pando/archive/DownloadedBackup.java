package dev.pando.archive;

import dev.pando.Archive;
import dev.pando.backup.BackupReader;
import dev.pando.storage.permissions.PrivateFiles;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A point of an archive as the source of a restore, which reads it several times. The first read downloads it into a
 * temporary file, which disappears when this object is closed or the process ends. One thread uses it.
 */
public final class DownloadedBackup implements BackupReader.Source, Closeable {
    private static final int BUFFER_BYTES = 1 << 20;

    /** A restore verifies its backup, and looks for skipped commands, before it applies anything. */
    private static final List<String> STEPS = List.of("check", "scan", "replay");

    private final ArchiveReader archive;
    private final Archive.Point point;
    private final Path directory;
    private final Archive.Progress progress;
    private @Nullable FileChannel file;
    private int reads;

    /** @param directory for the temporary file; created if it is missing */
    public DownloadedBackup(ArchiveReader archive, Archive.Point point, Path directory, Archive.Progress progress) {
        this.archive = archive;
        this.point = point;
        this.directory = directory;
        this.progress = progress;
    }

    @Override
    public InputStream open() throws IOException {
        FileChannel downloaded = file == null ? download() : file;
        String step = STEPS.get(Math.min(reads, STEPS.size() - 1));
        reads++;
        InputStream content = Channels.newInputStream(downloaded.position(0));
        return new CountingStream(content, new StepProgress(progress, step, downloaded.size())) {
            @Override
            public void close() {} // the next read needs the file
        };
    }

    private FileChannel download() throws IOException {
        PrivateFiles.createDirectories(directory);
        FileChannel created = PrivateFiles.open(
                directory.resolve("pando-restore-" + UUID.randomUUID()),
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        file = created;
        archive.writeBackup(
                point,
                backup -> backup.writeTo(
                        new BufferedOutputStream(Channels.newOutputStream(created.truncate(0)), BUFFER_BYTES)),
                progress);
        return created;
    }

    @Override
    public String name() {
        return "The archive's point " + point;
    }

    /** The point names the index, whether or not the backup has a policy record. */
    @Override
    public long originIndex(BackupReader.Summary summary) {
        return point.index();
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
