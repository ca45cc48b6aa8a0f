package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link Log#project} on real threads and disks. {@code ProjectedClusterTest} covers clusters. */
@Tag("real-clock")
@Tag("slow")
final class ProjectionTest {
    private static final String ADDRESS = "127.0.0.1:0";

    @TempDir
    Path dir;

    private volatile Runnable onApply = () -> {};
    private volatile Runnable onRestore = () -> {};

    /** Has one event for each entry, so a skipped or repeated entry shows. */
    private final class Indexes implements Projection.State {
        private final List<String> indexes = new ArrayList<>();

        int count() {
            return indexes.size();
        }

        @Override
        public void apply(Entry entry) {
            onApply.run();
            indexes.add(Long.toString(entry.index()));
        }

        @Override
        public List<byte[]> snapshot() {
            return indexes.stream().map(index -> index.getBytes(UTF_8)).toList();
        }

        @Override
        public void restore(byte[] event) {
            indexes.add(new String(event, UTF_8));
            onRestore.run();
        }
    }

    private RaftOptions small() {
        return TestOptions.realClock().dataDir(dir).segmentBytes(256 << 10);
    }

    private static long append(Member member, int count, int bytes) {
        List<Appended> all = member.log().appendAll(Collections.nCopies(count, new byte[bytes]));
        return all.get(count - 1).index();
    }

    private static int count(Projection<Indexes> projection) {
        return projection.read(Indexes::count);
    }

    private static long listenFromZero(Member member) {
        try (Listener entries = member.log().listen(0)) {
            return entries.next().index();
        }
    }

    @Test
    void aLogThatHasOutgrownListenFromZeroIsRestored() {
        RaftOptions defaults = TestOptions.realClock().dataDir(dir);
        try (Member member = defaults.start(ADDRESS)) {
            Projection<Indexes> projection = member.log().project(Indexes::new);
            append(member, 10, 100);
            projection.compact();
            assertThat(listenFromZero(member)).isEqualTo(1);

            append(member, 400, 100_000);
            projection.compact();
            append(member, 5, 100);
        }
        try (Member member = defaults.resume(ADDRESS)) {
            assertThatThrownBy(() -> listenFromZero(member)).isInstanceOf(CompactedException.class);
            assertThat(count(member.log().project(Indexes::new))).isEqualTo(415);
        }
    }

    @Test
    void aBlockedProjectionStartsOverAndHidesThePartlyRestoredState() {
        CompletableFuture<Void> applying = new CompletableFuture<>();
        CompletableFuture<Void> mayApply = new CompletableFuture<>();
        CompletableFuture<Void> restoring = new CompletableFuture<>();
        CompletableFuture<Void> mayRestore = new CompletableFuture<>();
        onApply = () -> pause(applying, mayApply);
        onRestore = () -> pause(restoring, mayRestore);
        try (Member member = small().start(ADDRESS)) {
            Projection<Indexes> projection = member.log().project(Indexes::new);
            long last = 0;
            for (int i = 0; i < 30; i++) {
                last = append(member, 1, 100_000);
            }
            applying.join();
            member.log().compact(last, Collections.nCopies(30, new byte[1]));
            mayApply.complete(null);
            restoring.join();

            CompletableFuture<Integer> local = projection.readAsync(Indexes::count, Consistency.LOCAL);
            CompletableFuture<Void> acknowledged = member.sync().awaitAsync(last);
            assertThat(acknowledged).isNotDone();
            mayRestore.complete(null);

            assertThat(local.join()).isEqualTo(30);
            acknowledged.join();
        }
    }

    private static void pause(CompletableFuture<Void> reached, CompletableFuture<Void> until) {
        reached.complete(null);
        until.join();
    }

    @Test
    void aBlockedStateKeepsNeitherReadersNorTheMemberFromClosing() {
        CompletableFuture<Void> applying = new CompletableFuture<>();
        CompletableFuture<Void> mayApply = new CompletableFuture<>();
        onApply = () -> pause(applying, mayApply);
        Projection<Indexes> projection;
        CompletableFuture<Integer> read;
        try (Member member = small().start(ADDRESS)) {
            projection = member.log().project(Indexes::new);
            append(member, 1, 1);
            applying.join();
            read = projection.readAsync(Indexes::count, Consistency.LINEARIZABLE);
        }
        assertThatThrownBy(read::join).hasCauseInstanceOf(ClosedException.class);
        assertThat(projection.closed()).isNotDone();
        mayApply.complete(null);
        projection.closed().join();
    }

    @Test
    void theStateMayCloseItsProjectionOrItsMember() {
        try (Member member = small().start(ADDRESS)) {
            Projection<Indexes> first = member.log().project(Indexes::new);
            AtomicInteger calls = new AtomicInteger();
            onApply = () -> {
                calls.incrementAndGet();
                first.close();
            };
            append(member, 10, 1);
            first.closed().join();
            assertThat(calls).hasValue(1);
            assertThatThrownBy(() -> count(first)).isInstanceOf(ClosedException.class);

            onApply = member::close;
            member.log().project(Indexes::new).closed().join();
            assertThatThrownBy(() -> member.log().project(Indexes::new)).isInstanceOf(ClosedException.class);
        }
    }

    @Test
    void aQueryThatWouldDeadlockFailsAlone() {
        try (Member member = small().start(ADDRESS)) {
            Projection<Indexes> projection = member.log().project(Indexes::new);
            assertThatIllegalStateException()
                    .isThrownBy(() -> projection.read(state -> count(projection)))
                    .withMessageContaining("could deadlock");
            assertThat(count(projection)).isZero();
        }
    }

    @Test
    void anEmptyStateHasNoEventsForReadersAndCannotBeDiscarded() {
        try (Member member = small().start(ADDRESS);
                PandoClient client = PandoClient.connect(member.self().address())) {
            member.log().project(Indexes::new).compact();
            for (Replay replay : List.of(member.log().listenFromSnapshot(), client.listenFromSnapshot())) {
                try (replay) {
                    assertThat(replay.snapshot().orElseThrow().iterator()).isExhausted();
                }
            }
            long last = append(member, 1, 1);
            assertThatThrownBy(() -> client.compact(member.self(), last))
                    .hasMessageContaining("holds the application's state");
        }
    }

    @Test
    void entriesThatNoSnapshotCoversYetCannotBeDiscarded() {
        try (Member member = small().start(ADDRESS);
                PandoClient client = PandoClient.connect(member.self().address())) {
            member.log().project(Indexes::new);
            long last = append(member, 1, 1);

            assertThatThrownBy(() -> client.compact(member.self(), last))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageContaining("Projection.compact()");
            assertThat(member.log().firstIndex()).isEqualTo(1);
            assertThat(member.log().snapshot()).isEmpty();
        }
    }

    @Test
    void aThreadThatCannotBeCreatedFailsOnlyTheCall() {
        AtomicBoolean isExhausted = new AtomicBoolean();
        RaftOptions options = small().threadFactory(task -> isExhausted.get() ? null : new Thread(task));
        try (Member member = options.start(ADDRESS)) {
            isExhausted.set(true);
            assertThatIllegalStateException().isThrownBy(() -> member.log().project(Indexes::new));
            isExhausted.set(false);
            append(member, 1, 1);
            assertThat(count(member.log().project(Indexes::new))).isEqualTo(1);
        }
    }

    @Test
    void stateMachinesAndRetentionAreRejected() {
        assertRejected(small().machine(WordCount.TYPE, WordCount::new), "machines", "needs a raw log");
        assertRejected(small().retainBytes(1 << 20), "bytes", "Remove retainBytes");
        assertRejected(small().retainAge(Duration.ofDays(1)), "age", "Remove retainBytes");
    }

    private void assertRejected(RaftOptions options, String folder, String message) {
        try (Member member = options.dataDir(dir.resolve(folder)).start(ADDRESS)) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> member.log().project(Indexes::new))
                    .withMessageContaining(message);
        }
    }
}
