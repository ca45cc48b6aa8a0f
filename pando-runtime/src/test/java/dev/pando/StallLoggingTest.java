package dev.pando;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Application code that holds a real thread of a member or client is logged with its stack. */
@Tag("real-clock")
@Tag("slow")
final class StallLoggingTest {
    @TempDir
    Path dir;

    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private final CompletableFuture<Void> attached = new CompletableFuture<>();

    private final class Stalling extends WordCount {
        @Override
        public Long apply(CommandContext context, String word) {
            attached.join();
            if (word.equals("stall")) {
                inApply();
            }
            return super.apply(context, word);
        }
    }

    private void inApply() {
        release.join();
    }

    private void inSubscriber(Term term) {
        release.join();
    }

    private void inMemberContinuation() {
        release.join();
    }

    private void inClientContinuation() {
        release.join();
    }

    private Member start(String name) {
        return TestOptions.realClock()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve(name))
                .machine(WordCount.TYPE, Stalling::new)
                .start("127.0.0.1:0");
    }

    @Test
    void everyThreadThatRunsApplicationCodeIsWatched() throws Exception {
        try (CapturedLog log = new CapturedLog();
                Member first = start("a");
                Member second = start("b");
                Member third = start("c");
                PandoClient client = PandoClient.connect(List.of(first.self().address()))) {
            try {
                first.onTerm(this::inSubscriber);
                List<CompletableFuture<?>> unused = List.of(
                        client.machine(WordCount.TYPE).submitAsync("tree").thenRun(this::inClientContinuation),
                        second.machine(WordCount.TYPE).submitAsync("stall"),
                        third.machine(WordCount.TYPE).submitAsync("tree").thenRun(this::inMemberContinuation));
                attached.complete(null);
                log.awaitAll(
                        "Application code has held thread pando-",
                        ".inApply(",
                        ".inSubscriber(",
                        ".inMemberContinuation(",
                        ".inClientContinuation(");
            } finally {
                release.complete(null);
            }
        }
    }
}
