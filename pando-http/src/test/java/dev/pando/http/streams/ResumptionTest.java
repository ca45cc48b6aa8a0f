package dev.pando.http.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.Client;
import dev.pando.http.DurableServer;
import dev.pando.http.HttpServer;
import dev.pando.http.ServedCluster;
import dev.pando.http.problem.Problem;
import dev.pando.internal.limit.SharedBudget;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With {@code Last-Event-ID}, each stream resumes without loss or reports that it cannot. */
@Tag("real-clock")
@Tag("extended")
class ResumptionTest {
    private static final String ID = "Last-Event-ID";

    private static ServedCluster cluster;
    private static ServedCluster foreign;
    private static Client one;
    private static Client other;

    @TempDir
    private Path dir;

    @BeforeAll
    static void start() {
        cluster = new ServedCluster(2, true);
        foreign = new ServedCluster(1, true);
        one = cluster.client(0);
        other = cluster.client(1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
        foreign.close();
    }

    /** Acts as an EventSource: it must see a problem event, and its reconnection must fail so that it stops. */
    private static void assertCannotResume(Client client, String path, String id, Problem problem) {
        try (Client.Stream stream = client.follow(path, ID, id)) {
            Client.Event event = stream.next();
            assertThat(List.of(
                            stream.status(),
                            event.type(),
                            event.data().path("type").asText()))
                    .isEqualTo(List.of(200, "problem", problem.type()));
            try (Client.Stream again = client.follow(path, ID, event.id())) {
                assertThat(again.status()).isEqualTo(410);
            }
        }
    }

    private static void assertCannotResume(Client client, String path, String id) {
        assertCannotResume(client, path, id, Problem.CANNOT_RESUME);
    }

    /** Returns the id of a stream that is disconnected before its first event. */
    private static String firstId(Client client, String path) {
        try (Client.Stream stream = client.follow(path)) {
            return stream.nextId();
        }
    }

    /** Returns the id of a stream that is disconnected after its first event. */
    private static String idAfterEvent(Client client, String path) {
        try (Client.Stream stream = client.follow(path)) {
            stream.next();
            return stream.nextId();
        }
    }

    @Test
    void theLogResumesOnAnotherMemberEvenBeforeItsFirstEvent() {
        String id = firstId(one, "/log");
        one.send("PUT", "/map/k", "v");
        long next = Long.parseLong(id.substring(0, id.indexOf('@'))) + 1;
        for (String seen : List.of(id, Long.toString(next - 1), idAfterEvent(one, "/log?from=" + (next - 1)))) {
            try (Client.Stream stream = other.follow("/log", ID, seen)) {
                assertThat(stream.next().id()).isEqualTo(Long.toString(next));
            }
        }
    }

    @Test
    void theLogRejectsIdsOfAnotherCluster() {
        assertCannotResume(one, "/log", idAfterEvent(foreign.client(0), "/log?from=1"));
        assertCannotResume(other, "/log", "999999");
        assertThat(other.get("/log", ID, "999999").status()).isEqualTo(410);
    }

    @Test
    void afterARestartOnlyStreamsOfReplicatedPositionsResume() {
        Map<String, String> ids = new TreeMap<>();
        try (DurableServer server = new DurableServer(dir.resolve("a"), true)) {
            server.client.send("PUT", "/map/k", "1");
            List.of("/log", "/map", "/events").forEach(path -> ids.put(path, firstId(server.client, path)));
            ids.put("/map/k", idAfterEvent(server.client, "/map/k"));
            server.client.send("DELETE", "/map/k", "");
        }
        try (DurableServer server = new DurableServer(dir.resolve("a"), true);
                Client.Stream log = server.client.follow("/log", ID, ids.get("/log"));
                Client.Stream key = server.client.follow("/map/k", ID, ids.get("/map/k"))) {
            assertThat(ids.get("/log")).startsWith((Long.parseLong(log.next().id()) - 1) + "@");
            assertThat(key.next().data()).isEqualTo(Client.json("{\"key\": \"k\", \"version\": 0}"));
            assertCannotResume(server.client, "/map", ids.get("/map"));
            assertCannotResume(server.client, "/events", ids.get("/events"));
            server.compact();
        }
        // A running server may still have the compacted entries in its buffer.
        try (DurableServer server = new DurableServer(dir.resolve("a"), true)) {
            assertCannotResume(server.client, "/log", ids.get("/log"), Problem.COMPACTED);
        }
    }

    @Test
    void aKeyWatchSkipsOnlyAValueThatTheClientIsKnownToHave() {
        String version =
                one.send("PUT", "/map/watched", "1").json().get("version").asText();
        String id = idAfterEvent(one, "/map/watched");
        try (Client.Stream known = other.follow("/map/watched", ID, id);
                Client.Stream bare = other.follow("/map/watched", ID, version)) {
            assertThat(bare.next().data().get("value").asText()).isEqualTo("1");
            one.send("PUT", "/map/watched", "2");
            assertThat(known.next().data().get("value").asText()).isEqualTo("2");
        }
        assertCannotResume(foreign.client(0), "/map/watched", id);
    }

    @Test
    void theMissedChangesAreReplayedOnlyToTheResumingPrefixWatch() {
        String path = "/map?prefix=svc/";
        one.send("PUT", "/map/svc/removed", "1");
        String id = firstId(one, path);
        one.send("PUT", "/map/unrelated", "x");
        one.send("PUT", "/map/svc/added", "2");
        one.send("DELETE", "/map/svc/removed", "");
        String later;
        try (Client.Stream fresh = one.follow(path);
                Client.Stream resumed = one.follow(path, ID, id)) {
            assertThat(List.of(resumed.next().data(), resumed.next().data()))
                    .extracting(change -> change.get("key").asText() + "="
                            + change.path("value").asText())
                    .containsExactlyInAnyOrder("svc/added=2", "svc/removed=");
            later = resumed.nextId();
            while (later.equals(id)) {
                later = resumed.nextId();
            }
            one.send("PUT", "/map/svc/last", "3");
            assertThat(fresh.next().data().get("key").asText()).isEqualTo("svc/last");
        }
        try (Client.Stream again = one.follow(path, ID, later)) {
            assertThat(again.next().data().get("key").asText()).isEqualTo("svc/last");
        }
        assertCannotResume(other, path, id);
        assertCannotResume(one, path, "4");
    }

    @Test
    void theHistoryOfChangesIsBoundedAndEndsAtASnapshot() {
        ChangeHistory history = new ChangeHistory(new SharedBudget(1 << 30));
        IntStream.rangeClosed(0, ChangeHistory.MAX_CHANGES).forEach(i -> history.add("key " + i));
        assertThat(history.changedAfter(history.positionOf(history.id(1)))).hasSize(ChangeHistory.MAX_CHANGES);
        assertThatThrownBy(() -> history.positionOf(history.id(0))).hasMessageContaining("no longer kept");

        String latest = history.id(history.position());
        history.addUnknown();
        assertThatThrownBy(() -> history.positionOf(latest)).hasMessageContaining("no longer kept");
    }

    @Test
    void prefixIsResumableAfterAnyNumberOfOtherChangesUntilItsBudgetIsNeeded() {
        SharedBudget budget = new SharedBudget(10_000);
        WatchedPrefixes prefixes = new WatchedPrefixes(budget);
        ChangeHistory history = prefixes.of("a/").history;
        prefixes.of("b/").watchers.add(MapWatcher.ofPrefix(null, "b/"));

        assertThat(prefixes.record("a/1")).isFalse();
        IntStream.range(0, 2 * ChangeHistory.MAX_CHANGES)
                .forEach(i -> assertThat(prefixes.record("b/" + i)).isTrue());
        assertThat(prefixes.containing("c/1")).isEmpty();
        assertThat(prefixes.of("a/").history.changedAfter(history.positionOf(history.id(0))))
                .containsExactly("a/1");

        IntStream.range(0, 100).forEach(i -> prefixes.of("other " + i));
        assertThat(prefixes.containing("a/1")).isEmpty();
        prefixes.clear();
        assertThat(budget.freeBytes()).isEqualTo(10_000);
    }

    @Test
    void eventsResumeOnlyOnTheirMember() {
        try (Client.Stream all = one.follow("/events")) {
            String id = all.next().id();
            try (Client.Stream resumed = one.follow("/events", ID, id)) {
                assertThat(resumed.next()).isEqualTo(all.next());
            }
            assertCannotResume(other, "/events", id);
            assertCannotResume(one, "/events", firstId(other, "/events"));
            assertThat(other.get("/events", ID, id).status()).isEqualTo(410);
            assertThat(other.get("/events", ID, "0").status()).isEqualTo(200);
        }
    }

    @Test
    @Tag("slow")
    void evictedEventsAreReported() {
        try (Member member = Raft.options().ephemeral().start(":0");
                HttpServer server = HttpServer.start(member, ":0")) {
            Client client = new Client(server);
            String id = firstId(client, "/events");
            try (Client.Stream stream = client.follow("/events")) {
                for (int i = 0; i < 1_002; i++) {
                    member.log().compact(member.log().append(new byte[1]).index(), List.of());
                    stream.next();
                }
                stream.next();
            }
            assertCannotResume(client, "/events", id);
        }
    }

    @Test
    void theStatusStartsWithTheWholeStateWhateverTheId() {
        try (Client.Stream stream = one.follow("/status", ID, "anything")) {
            assertThat(stream.next().data().get("members")).hasSize(2);
        }
    }
}
