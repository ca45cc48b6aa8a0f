package dev.pando.storage.snapshot.format;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The names of a group's snapshots. */
public final class SnapshotNames {
    private static final String SNAPSHOT = ".snapshot";
    private static final String DAMAGED = ".damaged";
    private static final String UNFINISHED = ".new";
    private static final int DIGITS = 16;

    /** What has come of a snapshot from another member. */
    public static final String INCOMING = "incoming.part";

    /** Which one that is, and how much of it is durable. */
    public static final String INCOMING_STATE = "incoming.state";

    private SnapshotNames() {}

    /**
     * What a snapshot's name says.
     *
     * @param isSetAside it was found damaged, and nobody reads it any more
     */
    public record Named(String name, long index, long term, boolean isSetAside) {}

    public static Path folder(Path group) {
        return group.resolve("snapshots");
    }

    public static Path snapshot(Path folder, long index, long term) {
        return folder.resolve("%016x-%016x".formatted(index, term) + SNAPSHOT);
    }

    /** Of one that was found damaged, and that no other has taken the place of. */
    public static Path setAside(Path folder, long index, long term) {
        return folder.resolve("%016x-%016x".formatted(index, term) + DAMAGED);
    }

    /** A file that gets its real name once it is complete. Whoever finds one at a start deletes it. */
    public static Path unfinished(Path folder, long index, long term, long number) {
        return folder.resolve("%016x-%016x-%d".formatted(index, term, number) + UNFINISHED);
    }

    public static boolean isUnfinished(String name) {
        return name.endsWith(UNFINISHED);
    }

    public static boolean isIncoming(String name) {
        return name.equals(INCOMING) || name.equals(INCOMING_STATE);
    }

    /** Null if it is no snapshot's name. */
    public static @Nullable Named parse(String name) {
        String ending = name.substring(Math.min(name.length(), 2 * DIGITS + 1));
        boolean isSetAside = ending.equals(DAMAGED);
        if ((!isSetAside && !ending.equals(SNAPSHOT))
                || name.charAt(DIGITS) != '-'
                || !isNumber(name, 0)
                || !isNumber(name, DIGITS + 1)) {
            return null;
        }
        return new Named(name, number(name, 0), number(name, DIGITS + 1), isSetAside);
    }

    private static boolean isNumber(String name, int from) {
        return name.substring(from, from + DIGITS).chars().allMatch(c -> "0123456789abcdef".indexOf(c) >= 0);
    }

    private static long number(String name, int from) {
        return Long.parseUnsignedLong(name.substring(from, from + DIGITS), 16);
    }
}
