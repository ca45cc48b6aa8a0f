package dev.pando.jdbc.internal.member;

import static java.util.Objects.requireNonNull;

import dev.pando.Archive;
import dev.pando.ArchiveStore;
import dev.pando.InvalidDataException;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.archive.ArchiveReader;
import dev.pando.archive.ArchiveStores;
import dev.pando.archive.DownloadedBackup;
import dev.pando.archive.RestoreTarget;
import dev.pando.backup.BackupReader;
import dev.pando.internal.format.MachineIds;
import dev.pando.jdbc.internal.store.DriverProvider;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.DriverStore;
import dev.pando.jdbc.internal.store.PlainFiles;
import dev.pando.runtime.bootstrap.OptionsConverter;
import dev.pando.runtime.statemachine.instance.MachineDirectories;
import dev.pando.runtime.statemachine.offline.BackupReplay;
import dev.pando.runtime.statemachine.offline.ReplaySource;
import dev.pando.sqlite.internal.connection.Extensions;
import dev.pando.sqlite.internal.files.DatabaseFiles;
import dev.pando.storage.FileDisk;
import dev.pando.storage.permissions.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.ZoneId;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the driver's database at a point of an archive, without a member. It applies the entries as a restore does,
 * and leaves out the cluster's other state machines. Runs on the caller's thread.
 */
public final class ArchiveExport {
    /** SQLite has no error code for these. */
    private static final Pattern LACKS_EXTENSION = Pattern.compile("no such (function|collation)|unknown function");

    private static final String COMPLETE = "export.db";

    private final ArchiveReader archive;
    private final Archive.Point point;
    private final Archive.Progress progress;

    private interface Use {
        /** @param database a closed file, which the call may change */
        void accept(Path database, Extensions extensions) throws IOException, SQLException;
    }

    private ArchiveExport(ArchiveReader archive, Archive.Point point, Archive.Progress progress) {
        this.archive = archive;
        this.point = point;
        this.progress = progress;
    }

    /** Implements {@code PandoDriver.exportArchived}. The temporary files are beside the new file. */
    public static Archive.Point write(String location, String wanted, Path file, Archive.Progress progress)
            throws IOException, SQLException {
        RestoreTarget target = RestoreTarget.parse(wanted, ZoneId.systemDefault());
        RequiredLibraries.check();
        PlainFiles.requireNew(file);
        try (ArchiveStore store = ArchiveStores.open(location)) {
            ArchiveReader archive = new ArchiveReader(store, location);
            Archive.Point point = archive.find(target);
            Path scratch = file.resolveSibling(file.getFileName() + ".pando-export");
            if (Files.isDirectory(scratch)) { // a killed export has left it
                PlainFiles.deleteQuietly(scratch);
            }
            PrivateFiles.createDirectory(scratch);
            boolean hasDatabase = new ArchiveExport(archive, point, progress)
                    .rebuild(scratch, (database, extensions) -> {
                        progress.update("write", 0, -1);
                        PlainFiles.exportInPlace(database, extensions, scratch.resolve(COMPLETE));
                        Files.move(scratch.resolve(COMPLETE), file);
                    });
            if (!hasDatabase) {
                throw new IllegalArgumentException("At the point " + point + ", the cluster has no database of the JDBC"
                        + " driver. For other data, write a backup instead.");
            }
            return point;
        } catch (InvalidDataException e) {
            if (!lacksExtension(e)) {
                throw e;
            }
            throw new SQLException(
                    "The database needs a function or collation of the application. Declare it, and call"
                            + " PandoDriver.exportArchived. " + e.getMessage(),
                    e);
        }
    }

    /**
     * Rebuilds the database in the system's temporary directory, and discards it.
     *
     * @return false if the cluster has no database of the driver
     */
    public static boolean rehearse(String location, Archive.Point point, Archive.Progress progress)
            throws IOException, SQLException {
        try (ArchiveStore store = ArchiveStores.open(location)) {
            ArchiveExport export = new ArchiveExport(new ArchiveReader(store, location), point, progress);
            return export.rebuild(Files.createTempDirectory("pando-verify-"), (database, extensions) -> {});
        }
    }

    /** Returns whether a rebuild has failed because this process lacks one of the application's declarations. */
    public static boolean lacksExtension(Exception failure) {
        return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .map(cause -> String.valueOf(cause.getMessage()))
                .anyMatch(message -> LACKS_EXTENSION.matcher(message).find());
    }

    /** @param scratch an empty directory, which is deleted afterwards */
    private boolean rebuild(Path scratch, Use use) throws IOException, SQLException {
        try (DownloadedBackup backup = new DownloadedBackup(archive, point, scratch, progress)) {
            BackupReader.Summary summary = BackupReader.check(backup);
            boolean hasDatabase = summary.machines().stream()
                    .anyMatch(machine -> machine.name().equals(DriverService.SERVICE.name()) && !machine.isRetired());
            if (hasDatabase) {
                replay(ReplaySource.of(ReplaySource.Purpose.EXPORT, backup, summary), scratch, use);
            }
            return hasDatabase;
        } finally {
            PlainFiles.deleteQuietly(scratch);
        }
    }

    private static void replay(ReplaySource source, Path scratch, Use use) throws IOException, SQLException {
        AtomicReference<@Nullable DriverStore> opened = new AtomicReference<>();
        DriverProvider provider =
                new DriverProvider(DriverService.SERVICE, DriverUrl.defaults(), opened::set, source::level);
        RaftOptions options = DriverService.SERVICE.transactional(provider).register(Raft.options());
        MachineDirectories directories = new MachineDirectories(new FileDisk(), /* group= */ null, scratch);
        try (BackupReplay replay = new BackupReplay(source, OptionsConverter.toNodeOptions(options), directories)) {
            replay.run();
            replay.requireAllMachines();
            Extensions extensions = requireNonNull(opened.get()).extensions;
            Path directory = replay.closeFilesOf(MachineIds.of(DriverService.SERVICE.name()));
            use.accept(directory.resolve(DatabaseFiles.DATA), extensions);
        }
    }
}
