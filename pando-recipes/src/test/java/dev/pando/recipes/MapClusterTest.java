package dev.pando.recipes;

import static dev.pando.recipes.DirectMap.bytes;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.pando.ClosedException;
import dev.pando.CompactedException;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Listings, transactions and watches with real threads, sockets and disks. */
@Tag("real-clock")
@Tag("extended")
final class MapClusterTest {
    private static final String ANY_PORT = "127.0.0.1:0";
    private static final RaftOptions OPTIONS =
            ReplicatedMap.register(Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT), "m");

    private final List<Member> members = new ArrayList<>();

    @AfterEach
    void close() {
        members.forEach(Member::close);
    }

    private Member started(Member member) {
        members.add(member);
        return member;
    }

    private static String next(MapSubscription<MapValue> watch) {
        return watch.next(RealClock.TIMEOUT).orElseThrow().changes().toString();
    }

    @Test
    void aClientsWatchAndListingContinueOnAnotherMember() throws Exception {
        Member first = started(OPTIONS.ephemeral().start(ANY_PORT));
        List<String> via = List.of(first.self().address());
        ReplicatedMap other = ReplicatedMap.of(started(OPTIONS.ephemeral().join(ANY_PORT, via)), "m");
        started(OPTIONS.ephemeral().join(ANY_PORT, via));
        try (PandoClient client = PandoClient.connect(via)) {
            ReplicatedMap map = ReplicatedMap.of(client, "m");
            map.transaction().put("a", bytes("1")).put("b", bytes("2")).commit();
            MapPage<MapValue> page = map.list("", 1);
            MapSubscription<MapValue> watch = map.watchPrefix("", page.version());
            other.transaction().remove("b").put("c", bytes("3")).commit();
            assertThat(next(watch)).isEqualTo("[b removed, c set]");
            CompletableFuture<MapEvent<MapValue>> waiting = watch.nextAsync();

            first.close();
            other.put("d", bytes("4"), Duration.ofMillis(1));

            assertThat(waiting.get(RealClock.TIMEOUT.toSeconds(), SECONDS).changes())
                    .hasToString("[d set]");
            assertThat(next(watch)).isEqualTo("[d expired]");
            assertThat(map.list("", 5, page.cursor().orElseThrow()).entries().keySet())
                    .containsExactly("b");
        }
    }

    @Test
    void aWatchResumesAfterARestart(@TempDir Path dir) {
        Member before = started(OPTIONS.segmentBytes(256 << 10).dataDir(dir).start(ANY_PORT));
        ReplicatedMap map = ReplicatedMap.of(before, "m");
        MapSubscription<MapValue> watch = map.watch("a", 0);
        map.put("a", bytes("1"));
        assertThat(next(watch)).isEqualTo("[a set]");
        long version = map.put("a", bytes("2"));
        map.remove("a");
        before.close();
        assertThatExceptionOfType(ClosedException.class).isThrownBy(() -> next(watch));

        ReplicatedMap restarted = ReplicatedMap.of(
                started(OPTIONS.segmentBytes(256 << 10).dataDir(dir).resume(ANY_PORT)), "m");

        assertThat(next(restarted.watch("a", version))).isEqualTo("[a removed]");
    }

    @Test
    void aClientIsToldThatItsWatchHasFallenBehind() {
        Member member = started(OPTIONS.ephemeral().start(ANY_PORT));
        try (PandoClient client = PandoClient.connect(List.of(member.self().address()))) {
            for (int i = 0; i < 12; i++) {
                ReplicatedMap.of(member, "m").put("a", new byte[1_000_000]);
            }

            assertThatExceptionOfType(CompactedException.class)
                    .isThrownBy(() -> next(ReplicatedMap.of(client, "m").watch("a", 0)));
        }
    }
}
