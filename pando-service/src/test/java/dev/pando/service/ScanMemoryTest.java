package dev.pando.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.OverloadedException;
import dev.pando.internal.limit.CallMemory;
import dev.pando.service.declarations.OutcomeJson;
import dev.pando.service.declarations.ServiceOutcome;
import dev.pando.service.indexes.Indexes;
import dev.pando.service.rows.Tree;
import dev.pando.service.tables.TableReader;
import dev.pando.service.values.JsonType;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Checks that {@link CallMemory} fails a call whose scanned rows or encoded result would exhaust the heap. In these
 * tests, all running calls together may hold 1 MiB.
 */
final class ScanMemoryTest {
    private static final Table<String, String> TEXTS = Table.of("texts", String.class, String.class);
    private static final Table<Integer, Codes> CODES = Table.of("codes", Integer.class, Codes.class);
    private static final int TEXT_COUNT = 2_000;
    private static final int TEXT_LENGTH = 600;

    /** The values of one such page fit the budget, but those of two pages do not. */
    private static final int PAGE_ROWS = 1_000;

    /** Each table takes about 2 MB once it is decoded, although the codes have only 160 KB of JSON. */
    private static final Tree ROWS = rows();

    /** 1.5 MiB, of which calls may hold two thirds. */
    private static final long HEAP_BYTES = 3 << 19;

    private final CallMemory memory = new CallMemory(HEAP_BYTES);

    record Codes(List<String> codes) {}

    record Listing() implements Query<List<String>> {}

    private static Tree rows() {
        Tree rows = Tree.EMPTY;
        for (int i = 0; i < TEXT_COUNT; i++) {
            String key = "k".repeat(TEXT_LENGTH) + i;
            String json = "\"" + "v".repeat(TEXT_LENGTH) + "\"";
            rows = rows.put(TEXTS.keys().encode(key), json.getBytes(UTF_8));
        }
        String hundredCodes = "{\"codes\":[" + "\"a\",".repeat(99) + "\"a\"]}";
        for (int i = 0; i < 400; i++) {
            rows = rows.put(CODES.keys().encode(i), hundredCodes.getBytes(UTF_8));
        }
        return rows;
    }

    private TableReader begin() {
        var codecs = Tables.codecsOf(List.of(TEXTS, CODES), JsonType.newMapper());
        return new TableReader(new TableReader.Catalog(codecs, Indexes.NONE, memory), ROWS, () -> {});
    }

    @Test
    void eachCollectingMethodFailsBeyondTheBudgetAndNamesTheRemedies() {
        Scan<String, String> all = begin().scan(TEXTS);

        for (Runnable collect : List.<Runnable>of(all::keys, all::values, all::toMap)) {
            assertThatIllegalStateException().isThrownBy(collect::run).withMessageContainingAll("limit()", "iterate");
        }
        assertThat(all.limit(500).toMap()).hasSize(500);
        assertThat(all.stream().filter(row -> row.getValue().length() == TEXT_LENGTH))
                .hasSize(TEXT_COUNT);
    }

    @Test
    void rowsCountAsTheirObjectsAndNotAsTheirJson() {
        assertThatIllegalStateException().isThrownBy(begin().scan(CODES)::values);
    }

    @Test
    void pagesThatOneCallDropsDoNotAddUp() {
        Scan<String, String> page = begin().scan(TEXTS).limit(PAGE_ROWS);

        for (int i = 0; i < 5; i++) {
            assertThat(page.values()).hasSize(PAGE_ROWS);
        }
    }

    @Test
    void callHoldsItsRowsUntilAnyThreadEndsItsTransaction() {
        TableReader first = begin();
        first.scan(TEXTS).limit(PAGE_ROWS).values();
        Scan<String, String> second = begin().scan(TEXTS).limit(PAGE_ROWS);
        assertThatThrownBy(second::values)
                .isInstanceOf(OverloadedException.class)
                .hasMessageContaining("limit()");

        CompletableFuture.runAsync(first::end).join();

        assertThat(second.values()).hasSize(PAGE_ROWS);
    }

    @Test
    void endlessResultOfAQueryFailsAndReleasesItsMemory() {
        Service service = Service.named("texts").query("listing", Listing.class);
        ServiceOutcome endless =
                new ServiceOutcome.Result("listing", Collections.nCopies(Integer.MAX_VALUE, "text"), null);
        ServiceOutcome large = new ServiceOutcome.Result("listing", Collections.nCopies(50_000, "text"), null);

        assertThatIllegalStateException()
                .isThrownBy(() -> OutcomeJson.encode(service.definition().declarations(), endless, memory))
                .withMessageContaining("result is too large");
        assertThat(OutcomeJson.encode(service.definition().declarations(), large, memory))
                .isEqualTo(service.definition().type().results().encode(large));
    }
}
