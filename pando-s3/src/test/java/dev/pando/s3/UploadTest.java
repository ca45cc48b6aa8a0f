package dev.pando.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.ArchiveStore;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UploadTest extends StoreFixture {
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 5_000, 8 << 20, 16 << 20})
    void objectUpToOnePartTakesOneRequest(int size) throws IOException {
        byte[] content = put("a/object", size);

        assertThat(proxy.requests(""))
                .singleElement()
                .asString()
                .startsWith("PUT /backups/" + prefix + "/a/object ")
                .containsIgnoringCase("Content-MD5:")
                .doesNotContainIgnoringCase("aws-chunked", "x-amz-checksum", "x-amz-trailer");
        assertContent("a/object", content);
        assertThat(store.list("a")).containsExactly(new ArchiveStore.Item("a/object", size));
    }

    @Test
    void laterObjectReplacesAnEarlierOne() throws IOException {
        put("a/object", 10);
        assertContent("a/object", put("a/object", 20));
    }

    @Test
    void largeObjectIsSentInPartsAndAppearsOnlyAtTheEnd() throws IOException {
        byte[] content = random(2 * PART_BYTES + 1);
        store.put("a/large", out -> {
            for (int start = 0; start < content.length; start += 99_991) {
                out.write(content, start, Math.min(99_991, content.length - start));
            }
            assertThat(proxy.requests("partNumber=")).hasSize(2);
            assertThat(store.list("")).isEmpty();
        });

        assertThat(proxy.requests("partNumber="))
                .hasSize(3)
                .allSatisfy(head -> assertThat(head).containsIgnoringCase("Content-MD5:"));
        assertContent("a/large", content);
        assertThat(unfinishedUploads()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 17 << 20})
    void failingContentLeavesNothing(int size) throws IOException {
        IOException failure = new IOException("The disk failed.");
        assertThatThrownBy(() -> store.put("a/object", out -> {
                    out.write(random(size));
                    out.close();
                    throw failure;
                }))
                .isSameAs(failure);

        assertThat(store.list("")).isEmpty();
        assertThat(unfinishedUploads()).isEmpty();
    }

    @Test
    void failedPartAbortsTheUploadEvenIfTheContentIgnoresIt() throws IOException {
        proxy.inject("partNumber=2", Timeouts.ATTEMPTS, FaultyProxy.error(500, "InternalError"));

        assertThatIOException()
                .isThrownBy(() -> store.put("a/large", out -> {
                    assertThatIOException().isThrownBy(() -> out.write(random(2 * PART_BYTES + 1)));
                }))
                .withMessageContaining("HTTP 500 InternalError");

        assertThat(store.list("")).isEmpty();
        assertThat(unfinishedUploads()).isEmpty();
    }

    @Test
    void eachRequestOfAnUploadIsRetried() throws IOException {
        proxy.inject("^POST \\S+uploads", 1, FaultyProxy.error(503, "SlowDown"));
        proxy.inject("partNumber=1", 1, FaultyProxy.error(500, "InternalError"));
        proxy.inject("partNumber=1", 1, Exchange::acceptBody);
        proxy.inject("^POST \\S+uploadId", 1, FaultyProxy.error(200, "InternalError"));

        assertContent("a/large", put("a/large", PART_BYTES + 1));
    }

    @Test
    void completionWithoutAResultFails() throws IOException {
        proxy.inject("^POST \\S+uploadId", FaultyProxy.ALWAYS, exchange -> exchange.respond(200, ""));

        assertThatIOException().isThrownBy(() -> put("a/large", PART_BYTES + 1));
        assertThat(unfinishedUploads()).isEmpty();
    }

    @Test
    void bodyThatIsCorruptedInTransitIsNotStored() throws IOException {
        proxy.inject("^PUT", FaultyProxy.ALWAYS, exchange -> exchange.corrupt().forward(Integer.MAX_VALUE));

        assertThatIOException().isThrownBy(() -> put("a/object", 5_000));
        assertThat(store.list("")).isEmpty();
    }

    @Test
    void endpointThatStopsReadingFailsTheUpload() {
        store = open(BUCKET + "/" + prefix, SHORT);
        proxy.inject("^PUT", FaultyProxy.ALWAYS, exchange -> {
            exchange.acceptBody();
            FaultyProxy.hang();
        });

        assertThatIOException().isThrownBy(() -> put("a/object", PART_BYTES)).withMessageContaining("No progress");
    }

    @Test
    void interruptEndsABlockedUploadAndAbortsIt() throws Exception {
        Thread caller = Thread.currentThread();
        CountDownLatch aborted = new CountDownLatch(1);
        proxy.inject("^DELETE \\S+uploadId", 1, _ -> aborted.countDown());
        proxy.inject("partNumber=1", 1, exchange -> {
            exchange.acceptBody();
            caller.interrupt();
            FaultyProxy.hang();
        });

        Throwable failure = catchThrowable(() -> put("a/large", PART_BYTES + 1));

        assertThat(Thread.interrupted()).isTrue();
        assertThat(failure).isExactlyInstanceOf(InterruptedIOException.class);
        assertThat(aborted.await(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS)).isTrue();
        assertThat(proxy.requests("partNumber=")).hasSize(1);
    }
}
