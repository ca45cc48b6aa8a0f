package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Closing a member abandons a snapshot that would never finish: no buffer fills, and no stream ends. */
@Tag("real-clock")
@Tag("extended")
final class AbandonedSnapshotTest {
    private static final String LOOPBACK = "127.0.0.1:0";

    @TempDir
    private Path data;

    private final CountDownLatch begun = new CountDownLatch(1);
    private volatile boolean isTestOver;

    @AfterEach
    void endEndlessWork() {
        isTestOver = true;
    }

    private RaftOptions options(Supplier<StateMachine<String, Long>> machine) {
        return TestOptions.realClock().dataDir(data).segmentBytes(64 << 10).machine(WordCount.TYPE, machine);
    }

    private List<Path> snapshotFiles() throws IOException {
        try (Stream<Path> paths = Files.walk(data)) {
            return paths.filter(path -> path.getParent().endsWith("snapshots")).toList();
        }
    }

    private void assertCountAfterResume() {
        try (Member member = options(WordCount::new).resume(LOOPBACK)) {
            assertThat(member.machine(WordCount.TYPE).submit("word")).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSnapshotThatIsBeingWrittenIsAbandoned(boolean hasView) throws Exception {
        Member member = options(() -> new WordCount() {
                    @Override
                    public void snapshot(OutputStream out) throws IOException {
                        begun.countDown();
                        try {
                            while (!isTestOver) {
                                out.write(new byte[0]);
                            }
                        } catch (ClosedException e) {
                            // Swallowing the exception must not make the partial snapshot current.
                        }
                    }

                    @Override
                    public Optional<View> view() {
                        return hasView ? Optional.of(this::snapshot) : Optional.empty();
                    }
                })
                .compaction(CompactionPolicy.bySize(1))
                .start(LOOPBACK);
        CompletableFuture<Long> unused = member.machine(WordCount.TYPE).submitAsync("word");
        begun.await();

        member.close();

        assertThat(member.closed()).isCompleted();
        assertThat(snapshotFiles()).isEmpty();
        assertCountAfterResume();
    }

    @Test
    void aSnapshotThatIsBeingRestoredIsAbandoned() throws Exception {
        CountDownLatch taken = new CountDownLatch(1);
        try (Member member =
                options(WordCount::new).compaction(CompactionPolicy.bySize(1)).start(LOOPBACK)) {
            member.onEvent(event -> {
                if (event.kind() == MemberEvent.Kind.SNAPSHOT_TAKEN) {
                    taken.countDown();
                }
            });
            member.machine(WordCount.TYPE).submit("word");
            taken.await();
        }
        Member member = options(() -> new WordCount() {
                    @Override
                    public void restore(InputStream in) throws IOException {
                        begun.countDown();
                        while (!isTestOver) {
                            int unused = in.read();
                        }
                    }
                })
                .resume(LOOPBACK);
        begun.await();

        member.close();

        assertThat(member.closed()).isCompleted();
        assertCountAfterResume();
    }

    @Test
    void aCompactionIsAbandoned() throws Exception {
        Member member =
                TestOptions.realClock().dataDir(data).segmentBytes(64 << 10).start(LOOPBACK);
        long index = member.log().append(new byte[1]).index();
        Iterable<byte[]> endless = () -> Stream.generate(() -> {
                    begun.countDown();
                    return new byte[0];
                })
                .takeWhile(event -> !isTestOver)
                .iterator();
        CompletableFuture<Void> compaction = member.log().compactAsync(index, endless);
        begun.await();

        member.close();

        assertThatThrownBy(compaction::get).cause().isInstanceOf(RaftException.class);
        assertThat(snapshotFiles()).isEmpty();
    }
}
