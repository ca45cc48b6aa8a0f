package dev.pando.http.status;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.AccessRole;
import dev.pando.Member;
import dev.pando.MemberEvent;
import dev.pando.Peer;
import dev.pando.Roster;
import dev.pando.Status;
import dev.pando.Term;
import dev.pando.http.access.Rights;
import dev.pando.http.json.Json;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Format;
import dev.pando.http.request.Resumption;
import dev.pando.http.streams.Line;
import dev.pando.http.streams.RecentLines;
import dev.pando.http.streams.StreamingResponse;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Records the elections, membership changes and faults that the member has seen since the server started. Thread-safe.
 */
public final class Timeline implements AutoCloseable {
    private static final int MAX_EVENTS = 1_000;
    private static final long MAX_BYTES = 4 << 20;
    private static final int CHUNK_BYTES = 64 << 10;

    /** Type names of the member events to record. Term and membership changes are recorded separately. */
    private static final Map<MemberEvent.Kind, String> NOTES = Map.ofEntries(
            Map.entry(MemberEvent.Kind.SILENT, "silent"),
            Map.entry(MemberEvent.Kind.HEARD, "heard"),
            Map.entry(MemberEvent.Kind.SNAPSHOT_TAKEN, "snapshot-taken"),
            Map.entry(MemberEvent.Kind.SNAPSHOT_RECEIVED, "snapshot-received"),
            Map.entry(MemberEvent.Kind.DAMAGED, "damaged"),
            Map.entry(MemberEvent.Kind.MENDED, "mended"),
            Map.entry(MemberEvent.Kind.SLOW_DISK, "slow-disk"),
            Map.entry(MemberEvent.Kind.FULL_DISK, "full-disk"),
            Map.entry(MemberEvent.Kind.DIVERGED, "diverged"),
            Map.entry(MemberEvent.Kind.FAILURE, "failure"),
            Map.entry(MemberEvent.Kind.UNAVAILABLE, "unavailable"),
            Map.entry(MemberEvent.Kind.AVAILABLE, "available"));

    /** Keeps ids below 2^53, which JavaScript represents exactly. */
    private static final long MAX_BASE_ID = 1L << 52;

    /** The types of the events whose detail may name a state machine or quote a command. */
    private static final Set<String> REVEALING = Set.of("failure", "diverged");

    private static final byte[] NO_TRAILER = {};

    /** Ids count up from here. It is random, so that an id from another member or an earlier start is recognized. */
    private final long baseId = new SecureRandom().nextLong(MAX_BASE_ID / 2, MAX_BASE_ID);

    private final CompletableFuture<Boolean> started = new CompletableFuture<>();
    private final Member member;
    private final RecentLines events;

    /** The same events for callers who may not read the whole group. */
    private final RecentLines redacted;

    private final Member.Subscription notes;
    private final Member.Subscription terms;
    private final Member.Subscription rosters;

    // Guarded by this.
    private long lastId = baseId;

    public Timeline(Member member, Executor executor) {
        this.member = member;
        events = new RecentLines(executor, MAX_EVENTS, MAX_BYTES);
        events.restart(baseId + 1);
        redacted = new RecentLines(executor, MAX_EVENTS, MAX_BYTES);
        redacted.restart(baseId + 1);
        notes = member.onEvent(this::happened);
        rosters = member.onRoster(this::rosterChanged);
        terms = member.onTerm(this::termChanged);
    }

    private void happened(MemberEvent what) {
        String type = NOTES.get(what.kind());
        if (type != null) {
            ObjectNode event = Json.object();
            event.put("type", type);
            event.put("member", what.about().map(Object::toString).orElse(null));
            event.put("detail", what.detail());
            add(event, member.status().vitals().uptimeMs() - what.atMs());
        }
    }

    private void termChanged(Term term) {
        ObjectNode event = Json.object();
        event.put("type", "term");
        event.put("term", term.number());
        event.put("leader", term.leader().map(Peer::id).map(Object::toString).orElse(null));
        add(event, ageMs(MemberEvent.Kind.LEADER, MemberEvent.Kind.NO_LEADER));
        started.complete(true);
    }

    /** Returns a future that completes once the member's earlier events, its roster and its term are recorded. */
    public CompletableFuture<Boolean> started() {
        return started.copy();
    }

    private void rosterChanged(Roster roster) {
        ObjectNode event = Json.object();
        event.put("type", "roster");
        StatusJson.roster(event, roster);
        add(event, ageMs(MemberEvent.Kind.MEMBERSHIP));
    }

    /**
     * Returns how long ago a reported change happened. A replica's timeline may begin long after the replica, so its
     * first term and roster are dated by the latest event of the given kinds, or else by the replica's start.
     */
    private long ageMs(MemberEvent.Kind... kinds) {
        if (started.isDone() || member.group().isEmpty()) {
            return 0;
        }
        Status status = member.status();
        long atMs = status.events().stream()
                .filter(event -> List.of(kinds).contains(event.kind()))
                .mapToLong(MemberEvent::atMs)
                .max()
                .orElse(0);
        return status.vitals().uptimeMs() - atMs;
    }

    /** Adds an event. Its timestamp uses this host's wall clock, and is for display only. */
    private synchronized void add(ObjectNode what, long agoMs) {
        lastId++;
        ObjectNode event = Json.object();
        event.put("id", lastId);
        event.put(
                "at",
                Instant.now().minusMillis(agoMs).truncatedTo(ChronoUnit.MILLIS).toString());
        event.setAll(what);
        events.add(Json.bytes(event), NO_TRAILER);
        if (REVEALING.contains(event.path("type").asText())) {
            event.put("detail", StatusJson.WITHHELD);
        }
        redacted.add(Json.bytes(event), NO_TRAILER);
    }

    private synchronized long lastId() {
        return lastId;
    }

    @Override
    public void close() {
        notes.close();
        terms.close();
        rosters.close();
    }

    /** Streams the events after a given id to one client. */
    public final class Reading implements StreamingResponse.Source {
        private final Format format;
        private final long until;
        private final Rights rights;
        private long next;
        private boolean hasStarted;
        private @Nullable StreamingResponse outflow;

        /** Whether the client needs every event from {@link #next} on, rather than the oldest that are still kept. */
        private boolean isPositioned;

        /**
         * @param lastEventId the id of the last event that the client has seen, or "0" for none
         * @throws ProblemException if this timeline has no such event
         */
        public Reading(Format format, String lastEventId, Rights rights) {
            long after = Resumption.number(lastEventId);
            if (after != 0 && (after <= baseId || after > lastId())) {
                throw Resumption.impossible(lastEventId, "it belongs to another member, or this member has restarted");
            }
            this.format = format;
            this.rights = rights;
            this.until = format == Format.EVENTS ? Long.MAX_VALUE : lastId();
            this.next = after + 1;
            this.isPositioned = after != 0;
        }

        public void begin(StreamingResponse to) {
            outflow = to;
            to.begin();
        }

        private StreamingResponse outflow() {
            return Objects.requireNonNull(outflow);
        }

        @Override
        public StreamingResponse.@Nullable Chunk next() {
            if (next > until) {
                return StreamingResponse.Chunk.END;
            }
            RecentLines visible = rights.hasOnWholeGroup(AccessRole.READ) ? events : redacted;
            if (isPositioned && next < visible.first()) {
                throw Resumption.impossible(Long.toString(next - 1), "the events after it are no longer kept");
            }
            next = isPositioned ? next : visible.first();
            List<Line> lines = visible.from(next, until - next + 1, CHUNK_BYTES, outflow());
            if (lines == null) {
                return next(); // the events were evicted in the meantime
            }
            if (lines.isEmpty()) {
                boolean isFirst = !hasStarted;
                hasStarted = true;
                return isFirst ? StreamingResponse.Chunk.of(format.preamble()) : null;
            }
            hasStarted = true;
            isPositioned = true;
            next += lines.size();
            return new StreamingResponse.Chunk(Line.joined(lines, format), next > until);
        }

        @Override
        public void ended() {
            events.forget(outflow());
            redacted.forget(outflow());
        }
    }
}
