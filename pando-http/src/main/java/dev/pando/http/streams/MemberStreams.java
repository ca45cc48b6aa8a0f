package dev.pando.http.streams;

import dev.pando.http.problem.ProblemException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The streams of one member, which can be ended without those of a host's other replicas. Thread-safe. */
public final class MemberStreams {
    private final ActiveStreams ofServer;

    // Guarded by this.
    private final Set<LongRequest> streams = new HashSet<>();
    private @Nullable ProblemException endedBy;

    public MemberStreams(ActiveStreams ofServer) {
        this.ofServer = ofServer;
    }

    /** @throws ProblemException if the stream may not begin */
    public synchronized void add(LongRequest stream) {
        if (endedBy != null) {
            throw endedBy;
        }
        ofServer.add(stream);
        streams.add(stream);
    }

    public synchronized void remove(LongRequest stream) {
        streams.remove(stream);
        ofServer.remove(stream);
    }

    public synchronized boolean isEmpty() {
        return streams.isEmpty();
    }

    /** Ends the open streams, and rejects later ones. */
    public void endAll(ProblemException why) {
        List<LongRequest> open;
        synchronized (this) {
            endedBy = why;
            open = List.copyOf(streams);
        }
        open.forEach(stream -> stream.end(why));
    }
}
