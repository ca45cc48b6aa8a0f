package dev.pando.runtime.offline;

import dev.pando.InvalidDataException;
import dev.pando.internal.Failures;
import dev.pando.internal.call.Interrupts;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.storage.CustomLogStore;
import dev.pando.storage.Disk;
import dev.pando.storage.ancestry.Quarantine;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.offline.ReplayedDirectory;
import dev.pando.storage.store.LogOptions;
import java.io.IOException;
import java.nio.file.Path;

/** Lets a data directory that was refused as a duplicate start again. Runs on the caller's thread. */
public final class DuplicateOverride {
    /** Only the identity changes, so the CLI needs no application's log store. */
    private static final CustomLogStore.Factory UNUSED_STORE = folder -> {
        throw new IllegalStateException("An override does not open the log.");
    };

    private DuplicateOverride() {}

    /** Implements {@code RaftOptions.overrideDuplicate}. */
    public static boolean run(NodeOptions options) {
        Path path = options.dataDir();
        if (path == null) {
            throw new IllegalStateException("To override a refusal, set the data directory with dataDir().");
        }
        Interrupts.check("the data directory was opened");
        try {
            return run(options.disk(), path);
        } catch (IOException e) {
            throw new InvalidDataException(Failures.messageOf(e), e);
        }
    }

    /** Returns whether the directory of a stopped member, or of a stopped host's replica, had been refused. */
    public static boolean run(Disk disk, Path path) throws IOException {
        CustomLogStore.Factory store = DataDirectory.hasCustomLog(disk, path) ? UNUSED_STORE : null;
        try (ReplayedDirectory replayed = ReplayedDirectory.onDisk(disk, path);
                DataDirectory directory =
                        DataDirectory.openExisting(replayed.disk(), replayed.path(), LogOptions.defaults(), store)) {
            Identity found = directory.identity().orElseThrow();
            if (found.quarantine() != Quarantine.DUPLICATE) {
                return false;
            }
            directory.save(found.withQuarantine(Quarantine.NONE));
            return true;
        }
    }
}
