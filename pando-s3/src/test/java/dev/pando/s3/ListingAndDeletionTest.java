package dev.pando.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.pando.ArchiveStore;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ListingAndDeletionTest extends StoreFixture {
    @Test
    void over1000ObjectsAreListedInPagesAndDeletedInBatches() throws IOException {
        bypassProxy();
        ArchiveStore direct = open(BUCKET + "/" + prefix);
        List<String> names = IntStream.range(0, 1_005).mapToObj(i -> "a/" + i).toList();
        for (String name : names) {
            direct.put(name, out -> out.write(1));
        }
        properties.set("aws.endpointUrl", proxy.endpoint());

        assertThat(names(store, "a")).containsExactlyInAnyOrderElementsOf(names);
        assertThat(proxy.requests("list-type")).hasSize(2);

        store.delete(names.subList(1, names.size()));
        assertThat(names(store, "")).containsExactly("a/0");
        assertThat(proxy.requests("^POST \\S+delete"))
                .hasSize(5)
                .allSatisfy(head -> assertThat(head).containsIgnoringCase("Content-MD5:"));
    }

    @Test
    void neighbouringPrefixesAndFoldersStayApart() throws IOException {
        server.createBucket("shared");
        open("shared/shop").put("a/1", out -> out.write(1));
        open("shared/shop").put("ab/2", out -> out.write(1));
        open("shared/shop2").put("a/3", out -> out.write(1));

        assertThat(names(open("shared/shop"), "")).containsExactlyInAnyOrder("a/1", "ab/2");
        assertThat(names(open("shared/shop/"), "a")).containsExactly("a/1");
        assertThat(names(open("shared/sho"), "")).isEmpty();
        assertThat(names(open("shared"), "")).containsExactlyInAnyOrder("shop/a/1", "shop/ab/2", "shop2/a/3");
    }

    @Test
    void prefixMayHaveCharactersThatNeedEncoding() throws IOException {
        store = open(BUCKET + "/" + prefix + "/a%20b+%C3%A9");

        assertContent("a/1", put("a/1", 10));
        assertThat(names(store, "")).containsExactly("a/1");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void brokenListingIsRetried(int bytes) throws IOException {
        put("a/1", 1);
        proxy.inject("list-type", 2, FaultyProxy.breakAfter(bytes));

        assertThat(names(store, "")).containsExactly("a/1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "<html/>", "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>"})
    void incompleteListingFails(String response) {
        proxy.inject("list-type", 1, exchange -> exchange.respond(200, response));

        assertThatIOException().isThrownBy(() -> store.list("")).withMessageContaining("incomplete");
    }

    @Test
    void deletingNothingOrAMissingObjectSucceeds() throws IOException {
        store.delete(List.of());
        assertThat(proxy.requests("")).isEmpty();
        store.delete(List.of("a/missing"));
    }

    @Test
    void deletionRetriesTransientErrorsOfKeysAndReportsTheOthers() throws IOException {
        put("a/1", 1);
        put("a/2", 1);
        proxy.inject("^POST", 1, exchange -> exchange.respond(200, """
                <DeleteResult>
                <Error><Key>%1$s/a/1</Key><Code>AccessDenied</Code><Message>Locked</Message></Error>
                <Error><Key>%1$s/a/2</Key><Code>InternalError</Code></Error>
                <Error><Key>%1$s/a/3</Key><Code>NoSuchKey</Code></Error>
                </DeleteResult>""".formatted(prefix)));

        assertThatIOException()
                .isThrownBy(() -> store.delete(List.of("a/1", "a/2", "a/3")))
                .withMessage(
                        "Cannot delete 1 of the objects in s3://backups/%1$s/. %1$s/a/1: AccessDenied (Locked).",
                        prefix);
        assertThat(names(store, "")).containsExactly("a/1");
    }

    @Test
    void providerWithoutBatchesGetsSingleDeletions() throws IOException {
        put("a/1", 1);
        proxy.inject("^POST", FaultyProxy.ALWAYS, FaultyProxy.error(400, "NotImplemented"));

        store.delete(List.of("a/missing", "a/1"));
        assertThat(store.list("")).isEmpty();
    }

    @Test
    void runningUploadIsNotAbandoned() throws IOException {
        byte[] content = random(PART_BYTES + 1);
        store.put("a/large", out -> {
            out.write(content);
            store.deleteAbandonedUploads("a");
            assertThat(unfinishedUploads()).containsExactly(prefix + "/a/large");
        });

        assertContent("a/large", content);
    }

    @Test
    void abortedUploadNeverBecomesVisible() throws IOException {
        proxy.inject(
                "^GET \\S+uploads",
                1,
                exchange -> exchange.dated("1 Jan 2999 00:00:00 GMT").forward(Integer.MAX_VALUE));

        assertThatIOException()
                .isThrownBy(() -> store.put("a/large", out -> {
                    out.write(random(PART_BYTES + 1));
                    store.deleteAbandonedUploads("a");
                    assertThat(unfinishedUploads()).isEmpty();
                }))
                .withMessageContaining("HTTP 404");
        assertThat(store.list("")).isEmpty();
    }

    @Test
    void uploadsOlderThanADayByTheProvidersClockAreAbortedOnEveryPage() throws IOException {
        String date = "Date: Fri, 10 Jan 2020 12:00:00 GMT";
        String firstPage = page(true, upload("old", "2020-01-09T11:59:00Z") + upload("young", "2020-01-09T12:01:00Z"));
        String lastPage = page(false, upload("older", "2019-01-01T00:00:00Z"));
        proxy.inject("upload-id-marker=young", 1, exchange -> exchange.respond(200, lastPage, date));
        proxy.inject("^GET \\S+uploads", 1, exchange -> exchange.respond(200, firstPage, date));
        proxy.inject("^DELETE", 1, FaultyProxy.error(404, "NoSuchUpload"));

        store.deleteAbandonedUploads("a");

        assertThat(proxy.requests("^GET")).allMatch(head -> head.contains("prefix=" + prefix + "%2Fa%2F"));
        assertThat(proxy.requests("^DELETE"))
                .map(head -> head.split(" ", 3)[1])
                .containsExactly(
                        "/backups/" + prefix + "/a/old?uploadId=old", "/backups/" + prefix + "/a/older?uploadId=older");
    }

    private String upload(String name, String initiated) {
        return "<Upload><Key>%s/a/%s</Key><UploadId>%s</UploadId><Initiated>%s</Initiated></Upload>"
                .formatted(prefix, name, name, initiated);
    }

    private String page(boolean isTruncated, String uploads) {
        return """
                <ListMultipartUploadsResult><IsTruncated>%s</IsTruncated>
                <NextKeyMarker>%s/a/young</NextKeyMarker><NextUploadIdMarker>young</NextUploadIdMarker>
                %s</ListMultipartUploadsResult>""".formatted(isTruncated, prefix, uploads);
    }

    private static List<String> names(ArchiveStore store, String folder) throws IOException {
        return store.list(folder).stream().map(ArchiveStore.Item::name).toList();
    }
}
