package dev.pando.storage.offline;

import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.Finding;
import dev.pando.storage.store.SurveyedFile;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of verifying a data directory.
 *
 * @param files the result for each file
 * @param start what would happen if the member were started now
 */
public record Verification(List<SurveyedFile> files, TrialStart start) {
    public Verification {
        files = List.copyOf(files);
    }

    /** Returns why the member would not start or which data is corrupt, and what to do; null if neither applies. */
    public @Nullable String problem() {
        if (!start.succeeds()) {
            return start.refusal();
        }
        return findings().stream()
                .filter(Finding::isDamage)
                .findFirst()
                .map(first -> new CorruptLogException(first.file(), first.offset(), first.index(), first.what()))
                .map(CorruptLogException::getMessage)
                .orElse(null);
    }

    /** Returns the findings of all files. */
    public List<Finding> findings() {
        return files.stream().flatMap(file -> file.findings().stream()).toList();
    }

    /**
     * Returns whether any file has a format that this version does not support, which makes the result inconclusive.
     */
    public boolean hasUnknownFormat() {
        return findings().stream().anyMatch(finding -> finding.weight() == Finding.Weight.UNKNOWN_FORMAT);
    }

    /**
     * Returns whether any durable data is corrupt, or the member would fail to start for a reason other than an
     * unsupported format.
     */
    public boolean isDamaged() {
        return findings().stream().anyMatch(Finding::isDamage) || (!start.succeeds() && !hasUnknownFormat());
    }
}
