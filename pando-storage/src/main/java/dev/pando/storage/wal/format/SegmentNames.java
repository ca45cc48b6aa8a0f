package dev.pando.storage.wal.format;

import dev.pando.storage.files.DurableFiles;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

/** The names of the segment files and index files in a log's directory. */
public final class SegmentNames {
    private static final String LOG = ".log";
    private static final String INDEX_FILE = ".idx";
    private static final int DIGITS = 16;

    private SegmentNames() {}

    public static Path log(Path directory, long sequence) {
        return directory.resolve(HexFormat.of().toHexDigits(sequence) + LOG);
    }

    public static Path indexFileOf(Path log) {
        String name = String.valueOf(log.getFileName());
        return log.resolveSibling(name.substring(0, DIGITS) + INDEX_FILE);
    }

    /** Returns a temporary name, used until the file is complete. Start-up deletes such files. */
    public static Path unfinished(Path directory, String what) {
        return directory.resolve(what + DurableFiles.UNFINISHED);
    }

    public static boolean isUnfinished(String name) {
        return name.endsWith(DurableFiles.UNFINISHED) && !name.equals(DurableFiles.CEILINGS_MARKER);
    }

    /** Returns whether a name is that of a segment or of an index file. */
    public static boolean isSegment(String name) {
        return isNumbered(name, LOG) || isNumbered(name, INDEX_FILE);
    }

    /** Returns the sequence numbers of the segments among the names; ascending if the names are sorted. */
    public static List<Long> sequences(List<String> names) {
        return names.stream()
                .filter(name -> isNumbered(name, LOG))
                .map(name -> Long.parseUnsignedLong(name.substring(0, DIGITS), 16))
                .toList();
    }

    private static boolean isNumbered(String name, String suffix) {
        return name.length() == DIGITS + suffix.length()
                && name.endsWith(suffix)
                && name.substring(0, DIGITS).chars().allMatch(c -> "0123456789abcdef".indexOf(c) >= 0);
    }
}
