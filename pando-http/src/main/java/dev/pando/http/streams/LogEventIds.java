package dev.pando.http.streams;

import dev.pando.Member;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Format;
import dev.pando.http.request.Resumption;

/**
 * The event ids of the streams whose positions are log indexes. An event's own id is the index. It is followed by a
 * {@linkplain Format#checkpoint checkpoint} of the form {@code INDEX@CLUSTER}, so that the id with which a client
 * reconnects names its cluster. Thread-safe.
 */
public final class LogEventIds {
    private static final int CLUSTER_DIGITS = 8;

    private final String suffix;

    /** @param isOwn whether the id names this cluster; otherwise it is a bare index, which may come from anywhere */
    public record Position(long index, boolean isOwn) {}

    public LogEventIds(Member member) {
        this.suffix = "@" + member.status().cluster().toString().substring(0, CLUSTER_DIGITS);
    }

    /** @throws ProblemException if the id is not a position in this cluster's log */
    public Position parse(String id) {
        boolean isOwn = id.endsWith(suffix);
        long index = Resumption.number(isOwn ? id.substring(0, id.length() - suffix.length()) : id);
        if (index < 0) {
            throw Resumption.impossible(id, "it belongs to another cluster or another stream");
        }
        return new Position(index, isOwn);
    }

    /** Returns the checkpoint to send after the event with this index, or for a position that has no event. */
    byte[] checkpoint(long index) {
        return Format.checkpoint(index + suffix);
    }
}
