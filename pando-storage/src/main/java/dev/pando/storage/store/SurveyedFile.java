package dev.pando.storage.store;

import java.nio.file.Path;
import java.util.List;

/**
 * The result of verifying one whole file of a data directory.
 *
 * @param path the file's path
 * @param bytes the file's size
 * @param holds a short description of the file's contents
 * @param findings the findings in file order; limited to about a hundred
 */
public record SurveyedFile(Path path, long bytes, String holds, List<Finding> findings) {
    public SurveyedFile {
        findings = List.copyOf(findings);
    }
}
