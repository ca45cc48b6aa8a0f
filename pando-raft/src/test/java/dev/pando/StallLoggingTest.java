package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LocationAwareLogger;

/** Application code that holds a real thread of a member or client is logged with its stack. */
@Timeout(60)
final class StallLoggingTest {
    private static final List<Logger> LOGGERS = List.of(
            LoggerFactory.getLogger("dev.pando.Member"), LoggerFactory.getLogger("dev.pando.client.RemoteClient"));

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
        return Raft.options()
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

    /** Enables warnings, which other tests have switched off, and collects them. */
    private static final class CapturedLog implements AutoCloseable {
        private final PrintStream before = System.err;
        private final BlockingQueue<String> writes = new LinkedBlockingQueue<>();
        private final Field level = LOGGERS.get(0).getClass().getDeclaredField("currentLogLevel");
        private final int levelBefore;

        CapturedLog() throws ReflectiveOperationException {
            level.setAccessible(true); // slf4j-simple reads its configuration only once
            levelBefore = level.getInt(LOGGERS.get(0));
            setLevel(LocationAwareLogger.WARN_INT);
            OutputStream collector = new OutputStream() {
                @Override
                public void write(int b) {
                    writes.add(Character.toString(b & 0xff));
                }

                @Override
                public void write(byte[] bytes, int offset, int length) {
                    writes.add(new String(bytes, offset, length, UTF_8));
                }
            };
            System.setErr(new PrintStream(collector, true, UTF_8));
        }

        private void setLevel(int value) throws IllegalAccessException {
            for (Logger logger : LOGGERS) {
                level.setInt(logger, value);
            }
        }

        void awaitAll(String... texts) throws InterruptedException {
            StringBuilder logged = new StringBuilder();
            for (String text : texts) {
                while (logged.indexOf(text) < 0) {
                    String next = writes.poll(20, TimeUnit.SECONDS);
                    assertThat(next).as("'%s' in the log: %s", text, logged).isNotNull();
                    logged.append(next);
                }
            }
        }

        @Override
        public void close() throws IllegalAccessException {
            System.setErr(before);
            setLevel(levelBefore);
        }
    }
}
