package dev.pando.storage.offline;

import dev.pando.storage.store.Finding;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes that crash recovery made to a data directory, or would make.
 *
 * @param cuts writes that appear to have been torn by a crash, and are discarded
 * @param deletes files that were once complete and are no longer needed
 * @param lastIndex the last log index after recovery
 * @param commitIndex the highest index known to be committed
 * @param copy the copy of the directory taken beforehand; null if nothing was changed, or no copy was wanted
 */
public record Repair(
        List<Finding> cuts,
        List<Path> deletes,
        long lastIndex,
        long commitIndex,
        @Nullable Path copy) {
    public Repair {
        cuts = List.copyOf(cuts);
        deletes = List.copyOf(deletes);
    }

    /** Returns whether recovery had anything to do. */
    public boolean isNeeded() {
        return !cuts.isEmpty() || !deletes.isEmpty();
    }
}
