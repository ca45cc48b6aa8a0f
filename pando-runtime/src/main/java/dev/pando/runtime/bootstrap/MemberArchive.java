package dev.pando.runtime.bootstrap;

import static java.util.Objects.requireNonNull;

import dev.pando.Archive;
import dev.pando.ArchiveStore;
import dev.pando.InvalidDataException;
import dev.pando.Member;
import dev.pando.StartException;
import dev.pando.archive.ArchiveReader;
import dev.pando.archive.ArchiveStart;
import dev.pando.archive.ArchiveStores;
import dev.pando.archive.ArchiverThreads;
import dev.pando.archive.DownloadedBackup;
import dev.pando.archive.PointText;
import dev.pando.archive.ProgressLog;
import dev.pando.archive.RestoreTarget;
import dev.pando.backup.BackupReader;
import dev.pando.backup.InitialData;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.Failures;
import dev.pando.runtime.archive.ArchiveProgress;
import dev.pando.runtime.env.Cleanup;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.runtime.local.LocalMember;
import dev.pando.storage.FileDisk;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.snapshot.LocalFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The part of a member's start that concerns its archive. Runs on the thread that starts the member. */
public final class MemberArchive {
    private final NodeOptions options;
    private final MemberLogger log;

    /** Null if the member has no archive. */
    private final @Nullable String location;

    private final @Nullable RestoreTarget target;

    /** @throws StartException if the options contradict each other */
    MemberArchive(NodeOptions options, MemberLogger log) {
        this.options = options;
        this.log = log;
        this.location = ArchiveProgress.isNeeded(options) ? options.archive() : null;
        String restoreTo = location == null ? null : options.restoreTo();
        this.target = restoreTo == null ? null : RestoreTarget.parse(restoreTo, /* local= */ null);
        if (options.restoreTo() != null && options.archive() == null) {
            throw new StartException("The option restore-to needs the option archive, which names the location.");
        }
        if (location != null) {
            checkLocation(location);
        }
    }

    /** @throws StartException if a host or one of its groups has an archive, which it would otherwise ignore */
    public static void rejectOnHost(NodeOptions options) {
        if (options.archive() != null || options.restoreTo() != null) {
            throw new StartException(
                    "A host and its groups cannot have an archive. Remove the option, and use `pando groups backup`.");
        }
    }

    private void checkLocation(String checked) {
        Path data = options.dataDir();
        Optional<Path> directory = ArchiveStores.directoryOf(checked).map(MemberArchive::normalized);
        if (data != null && directory.isPresent() && directory.get().startsWith(normalized(data))) {
            throw new StartException("The archive " + checked + " is within the data directory, and would be lost with"
                    + " it. Choose a directory on another disk.");
        }
        Cleanup.close(open(checked), log, "Could not close the archive's store: {}");
    }

    private static Path normalized(Path path) {
        return path.toAbsolutePath().normalize();
    }

    private static ArchiveStore open(String opened) {
        try {
            return ArchiveStores.open(opened);
        } catch (IllegalArgumentException e) {
            throw new StartException(Failures.messageOf(e), e);
        }
    }

    boolean isSet() {
        return location != null;
    }

    /**
     * Reads the archive for a member without data.
     *
     * @param file the file from which the member would bootstrap, if any
     */
    ArchiveStart survey(@Nullable InitialData file) {
        if (location == null) {
            return ArchiveStart.NONE;
        }
        if (file != null && target != null) {
            throw new StartException("The option restore-to excludes a start from " + file.file() + ". Remove one.");
        }
        InitialData.Content content = file == null ? null : file.content();
        if (file != null && content == null) {
            return ArchiveStart.NONE; // the restore reports the file, if this member needs it
        }
        ArchiveStore store = open(location);
        try {
            return ArchiveStart.survey(store, location, target, content);
        } finally {
            Cleanup.close(store, log, "Could not close the archive's store: {}");
        }
    }

    /** @throws InvalidDataException if the member has data, but its cluster did not start from the wanted point */
    void checkStored(Identity identity, Path directory) {
        if (!ArchiveStart.isBinding(target) || identity.cluster().equals(ClusterId.UNKNOWN)) { // has not joined yet
            return;
        }
        List<ClusterId> predecessors = identity.ancestry().descent().predecessors();
        String contradiction = survey(null).contradiction(identity.cluster(), predecessors);
        if (contradiction != null) {
            throw new InvalidDataException(
                    "The member was not started, because " + directory + " holds " + contradiction);
        }
        log.warn("Nothing is restored, because this member has data. You can remove the option restore-to.");
    }

    /** Downloads a point for a restore, and logs the progress of both. */
    Member restore(Archive.Point point, Path dataDirectory, Function<BackupReader.Source, Member> restore) {
        String source = requireNonNull(location);
        log.info("Restoring the point {} from the archive {}.", PointText.of(point), source);
        boolean isOnRealDisk = !options.isEphemeral() && options.disk() instanceof FileDisk;
        Path scratch =
                isOnRealDisk ? dataDirectory.resolve(LocalFiles.FOLDER) : Path.of(System.getProperty("java.io.tmpdir"));
        ArchiveStore store = open(source);
        ArchiveReader reader = new ArchiveReader(store, source);
        DownloadedBackup backup = new DownloadedBackup(reader, point, scratch, new ProgressLog());
        try {
            Member restored = restore.apply(backup);
            log.warn("This new cluster has started from the point {}, and lacks any later write.", PointText.of(point));
            return restored;
        } finally {
            Cleanup.close(backup, log, "Could not delete the downloaded backup: {}");
            Cleanup.close(store, log, "Could not close the archive's store: {}");
        }
    }

    /** Starts the uploads of a member that has started. They end with the member. */
    void startUploads(LocalMember member, ThreadFactory threads) {
        ArchiveProgress progress = member.archive();
        if (location == null || progress == null) {
            return;
        }
        ArchiverThreads uploads = new ArchiverThreads(progress, open(location), options.archiveRetention(), threads);
        progress.attach(uploads);
        uploads.start(options.archiveInterval());
    }
}
