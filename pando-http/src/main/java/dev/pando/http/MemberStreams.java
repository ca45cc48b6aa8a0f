package dev.pando.http;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The streams of one member, which can be ended without those of a host's other replicas. Thread-safe. */
final class MemberStreams {
    private final ActiveStreams ofServer;

    // Guarded by this.
    private final Set<LongRequest> streams = new HashSet<>();
    private @Nullable ProblemException endedBy;

    MemberStreams(ActiveStreams ofServer) {
        this.ofServer = ofServer;
    }

    /** @throws ProblemException if the stream may not begin */
    synchronized void add(LongRequest stream) {
        if (endedBy != null) {
            throw endedBy;
        }
        ofServer.add(stream);
        streams.add(stream);
    }

    synchronized void remove(LongRequest stream) {
        streams.remove(stream);
        ofServer.remove(stream);
    }

    synchronized boolean isEmpty() {
        return streams.isEmpty();
    }

    /** Ends the open streams, and rejects later ones. */
    void endAll(ProblemException why) {
        List<LongRequest> open;
        synchronized (this) {
            endedBy = why;
            open = List.copyOf(streams);
        }
        open.forEach(stream -> stream.end(why));
    }
}
