package dev.pando.archive;

import dev.pando.Archive;
import dev.pando.ArchiveStore;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.ClusterId;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One object of an archive. Its name holds everything that planning needs, so that one listing replaces many reads.
 *
 * @param firstIndex for a base, equal to its last index
 * @param firstDateMs the date of the entry at the first index, since the epoch; the earliest possible if it is not exact
 * @param last the entry at which the piece ends
 * @param bytes the object's size
 */
public record Piece(Kind kind, ClusterId cluster, long firstIndex, long firstDateMs, Last last, long bytes) {
    private static final Pattern FOLDER = Pattern.compile("[0-9a-f]{32}");
    private static final Pattern NAME =
            Pattern.compile("([0-9a-f]{32})/(0\\d{18})-(0\\d{18})-(\\d{1,18})-(\\d{1,18})-(\\d{1,18})-([0-9a-f]{8})\\."
                    + "(run|backup\\.gz|first\\.backup\\.gz)");

    /** What an object holds. */
    public enum Kind {
        /** The base with which a history has begun. While it exists, nothing has expired. */
        FIRST_BASE("first.backup.gz"),
        /** An ordinary backup, compressed with gzip. */
        BASE("backup.gz"),
        /** Consecutive entries in the {@link RunFormat}. */
        RUN("run");

        private final String extension;

        Kind(String extension) {
            this.extension = extension;
        }

        private static Kind of(String extension) {
            return Stream.of(values())
                    .filter(kind -> kind.extension.equals(extension))
                    .findAny()
                    .orElseThrow();
        }
    }

    /**
     * Identifies and dates a piece's last entry.
     *
     * @param timeMs its replicated time
     * @param crc its record's checksum; 0 if the member had only a snapshot that covers it
     */
    public record Last(long index, long dateMs, long timeMs, int crc) {
        static Last of(LogEntry entry, long dateMs) {
            return new Last(entry.index(), dateMs, entry.timeMs(), entry.crc());
        }

        /** Returns false if an entry at this index is of another history. */
        boolean matches(LogEntry entry) {
            return timeMs == entry.timeMs() && (crc == 0 || crc == entry.crc());
        }
    }

    static Piece base(Kind kind, ClusterId cluster, Last last, long bytes) {
        return new Piece(kind, cluster, last.index(), last.dateMs(), last, bytes);
    }

    static boolean isFolder(String name) {
        return FOLDER.matcher(name).matches();
    }

    /** Returns whether an object is Pando's. */
    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /** Returns empty for an object that is not Pando's. */
    static Optional<Piece> parse(ArchiveStore.Item item) {
        Matcher name = NAME.matcher(item.name());
        if (!name.matches()) {
            return Optional.empty();
        }
        Kind kind = Kind.of(name.group(8));
        Last last = new Last(
                number(name, 3), number(name, 5), number(name, 6), Integer.parseUnsignedInt(name.group(7), 16));
        ClusterId cluster = ClusterId.parse(name.group(1));
        return Optional.of(new Piece(kind, cluster, number(name, 2), number(name, 4), last, item.bytes()));
    }

    private static long number(Matcher name, int group) {
        return Long.parseLong(name.group(group));
    }

    String name() {
        return String.format(
                Locale.ROOT,
                "%s/%019d-%019d-%d-%d-%d-%08x.%s",
                cluster,
                firstIndex,
                last.index(),
                firstDateMs,
                last.dateMs(),
                last.timeMs(),
                last.crc(),
                kind.extension);
    }

    long lastIndex() {
        return last.index();
    }

    public boolean isBase() {
        return kind != Kind.RUN;
    }

    Archive.Point end() {
        return new Archive.Point(cluster, last.index(), Instant.ofEpochMilli(last.dateMs()));
    }
}
