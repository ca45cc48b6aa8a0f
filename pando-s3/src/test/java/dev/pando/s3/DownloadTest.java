package dev.pando.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class DownloadTest extends StoreFixture {
    private static final int SIZE = 3_000_000;

    @Test
    void missingObjectIsNoSuchFile() {
        assertThatThrownBy(() -> store.open("a/missing"))
                .isInstanceOf(NoSuchFileException.class)
                .hasMessage("s3://backups/" + prefix + "/a/missing");
    }

    @Test
    void eightThreadsReadAtOnce() throws Exception {
        byte[] content = put("a/object", SIZE);
        bypassProxy();
        store = open(BUCKET + "/" + prefix);

        try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
            Callable<byte[]> read = () -> read("a/object");
            for (Future<byte[]> result : threads.invokeAll(Collections.nCopies(24, read))) {
                assertThat(Arrays.mismatch(result.get(), content)).isEqualTo(-1);
            }
        }
    }

    @Test
    void serverErrorsAreRetried() throws IOException {
        byte[] content = put("a/object", 100);
        proxy.inject("^GET", 1, FaultyProxy.error(500, "InternalError"));
        proxy.inject("^GET", 1, FaultyProxy.error(503, "SlowDown"));

        assertContent("a/object", content);
    }

    @Test
    void brokenTransferResumesWhileItMakesProgress() throws IOException {
        byte[] content = put("a/object", SIZE);
        proxy.inject("^GET", FaultyProxy.ALWAYS, FaultyProxy.breakAfter(600_000));

        assertContent("a/object", content);
        assertThat(proxy.requests("Range: bytes=")).hasSize(5);
    }

    @Test
    void transferThatKeepsBreakingThrowsInsteadOfEnding() throws IOException {
        put("a/object", SIZE);
        proxy.inject("^GET", FaultyProxy.ALWAYS, FaultyProxy.breakAfter(10));

        assertThatIOException().isThrownBy(() -> read("a/object")).withMessageContaining("broke off 3 times");
        assertThat(proxy.requests("^GET")).hasSize(3);
    }

    @Test
    void stalledTransferResumes() throws IOException {
        byte[] content = put("a/object", SIZE);
        store = open(BUCKET + "/" + prefix, SHORT);
        proxy.inject("^GET", 1, exchange -> {
            exchange.forward(600_000);
            FaultyProxy.hang();
        });

        assertContent("a/object", content);
    }

    @Test
    void resumedTransferNeverContinuesWithAReplacement() throws IOException {
        put("a/object", SIZE);
        proxy.inject("^GET", 1, FaultyProxy.breakAfter(600_000));

        try (InputStream in = store.open("a/object")) {
            put("a/object", SIZE + 1);
            assertThatIOException().isThrownBy(in::readAllBytes).withMessageContaining("HTTP 412");
        }
    }

    @Test
    void responseThatIgnoresTheRangeFailsTheTransfer() throws IOException {
        put("a/object", SIZE);
        proxy.inject("Range:", 1, exchange -> {
            Matcher tag = Pattern.compile("If-Match: (\\S+)").matcher(exchange.head());
            exchange.respond(
                    200,
                    "x".repeat(SIZE),
                    "ETag: " + tag.results().findFirst().orElseThrow().group(1));
        });
        proxy.inject("^GET", 1, FaultyProxy.breakAfter(600_000));

        assertThatIOException().isThrownBy(() -> read("a/object")).withMessageContaining("did not continue");
    }

    @Test
    void closingEarlyDisconnectsWithoutReadingTheRest() throws Exception {
        put("a/object", 2 * PART_BYTES);
        CountDownLatch disconnected = new CountDownLatch(1);
        proxy.inject("^GET", 1, exchange -> {
            try {
                exchange.forward(Integer.MAX_VALUE);
            } catch (IOException e) {
                disconnected.countDown();
            }
        });

        InputStream in = store.open("a/object");
        assertThat(in.read()).isNotNegative();
        in.close();

        assertThat(disconnected.await(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS))
                .isTrue();
        assertThatIOException().isThrownBy(in::read).withMessageContaining("closed");
    }

    @Test
    void interruptEndsABlockedRead() throws Exception {
        put("a/object", SIZE);
        Thread caller = Thread.currentThread();
        CountDownLatch opened = new CountDownLatch(1);
        proxy.inject("^GET", 1, exchange -> {
            exchange.forward(10);
            opened.await();
            caller.interrupt();
            FaultyProxy.hang();
        });

        try (InputStream in = store.open("a/object")) {
            opened.countDown();
            Throwable failure = catchThrowable(in::readAllBytes);
            assertThat(Thread.interrupted()).isTrue();
            assertThat(failure).isExactlyInstanceOf(InterruptedIOException.class);
        }
    }
}
