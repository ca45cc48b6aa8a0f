package dev.pando.compatibility.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.rocksdb.RocksBatch;
import dev.pando.rocksdb.RocksReader;
import dev.pando.service.Command;
import dev.pando.service.RocksStore;
import dev.pando.service.Service;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A service on RocksDB. Each round fills more than a segment, so that a snapshot lets a member compact its log. */
final class PageService {
    private static final Service SERVICE =
            SampleService.declare(Service.named("pages")).command("append", Append.class);

    static final SampleService SAMPLE = new SampleService(
            SERVICE.onStore(RocksStore::new)
                    .onCommand(Append.class, PageService::append)
                    .onQuery(SampleService.Dump.class, (reader, query) -> dump(reader)),
            PageService::commands);

    /** An empty text is declined after the page is written, so the store must undo that write. */
    record Append(String page, String text) implements Command<Integer> {}

    private PageService() {}

    private static List<Command<?>> commands(int round) {
        return List.of(
                new Append("empty-" + round, ""),
                new Append("large-" + round, "x".repeat(2 * StoredData.SEGMENT_BYTES)),
                new Append("index", "round " + round));
    }

    private static Integer append(RocksBatch batch, Append append) {
        byte[] key = append.page().getBytes(UTF_8);
        byte[] stored = batch.get(key);
        String text = (stored == null ? "" : new String(stored, UTF_8)) + append.text();
        batch.put(key, text.getBytes(UTF_8));
        if (append.text().isEmpty()) {
            throw new SampleService.Declined(dump(batch).size());
        }
        return text.length();
    }

    private static List<String> dump(RocksReader reader) {
        try (Stream<Map.Entry<byte[], byte[]>> pages = reader.scan(null, null)) {
            return pages.map(page ->
                            "page " + new String(page.getKey(), UTF_8) + ": " + StoredData.digest(page.getValue()))
                    .toList();
        }
    }
}
