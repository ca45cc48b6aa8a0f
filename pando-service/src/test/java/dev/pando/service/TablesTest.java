package dev.pando.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.QuotaExceededException;
import dev.pando.Usage;
import dev.pando.service.indexes.Indexes;
import dev.pando.service.rows.HeapBudget;
import dev.pando.service.rows.HeapRows;
import dev.pando.service.rows.Row;
import dev.pando.service.rows.RowStore;
import dev.pando.service.rows.Rows;
import dev.pando.service.rows.Tree;
import dev.pando.service.tables.TableReader;
import dev.pando.service.tables.TableWriter;
import dev.pando.service.values.JsonType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of tables that do not depend on where the rows are, and the budget of the heap. */
final class TablesTest {
    enum Kind {
        EMAIL
    }

    enum NewKind {
        EMAIL,
        SMS
    }

    record Job(Kind kind, int tries) {}

    record NewJob(NewKind kind, int tries, Optional<String> note) {}

    record Tags(List<String> tags) {}

    private static final Table<String, String> NOTES = Table.of("notes", String.class, String.class);
    private static final Table<Integer, Job> JOBS = Table.of("jobs", Integer.class, Job.class);
    private static final Table<Long, NewJob> NEW_JOBS = Table.of("jobs", Long.class, NewJob.class);
    private static final Table<String, Tags> TAGS = Table.of("tags", String.class, Tags.class);

    /** A row of {@link #NOTES} with a key of one character takes 11 bytes more than its text. */
    private static final String TEXT_OF_100_BYTE_ROW = "x".repeat(89);

    @TempDir
    Path dir;

    private OpenTables tables;

    @BeforeEach
    void open() throws Exception {
        tables = new OpenTables(dir, Tables.onHeap(NOTES, JOBS, TAGS).maxBytes(250));
    }

    @AfterEach
    void close() {
        tables.close();
    }

    private Map<String, String> notes() throws Exception {
        return tables.read(tx -> tx.scan(NOTES).toMap());
    }

    @Test
    void prefixOfAStringKeyIsAnyStartOfItsText() throws Exception {
        tables.run(tx -> List.of("a", "an", "ann", "anna", "ao").forEach(key -> tx.put(NOTES, key, "")));

        assertThat(tables.<List<String>>read(tx -> tx.scan(NOTES).prefix("an").keys()))
                .containsExactly("an", "ann", "anna");
        assertThat(tables.<List<String>>read(tx -> tx.scan(NOTES).prefix().keys()))
                .hasSize(5);
        assertThat(tables.<List<String>>read(tx -> tx.scan(NOTES).prefix("").keys()))
                .hasSize(5);
    }

    @Test
    void changesHoldOnlyTheLastValueOfEachChangedRow() throws Exception {
        tables.run(tx -> List.of("a", "b").forEach(key -> tx.put(NOTES, key, "")));

        byte[] changes = tables.store.evaluate(tables, tx -> {
            tx.put(NOTES, "a", "");
            tx.remove(NOTES, "b");
            tx.put(NOTES, "c", "first");
            tx.put(NOTES, "c", "v");
        });

        assertThat(HexFormat.of().formatHex(changes))
                .isEqualTo("10" + "0900" + "6e6f74657300736200" + "0903" + "6e6f74657300736300" + "227622");
    }

    @Test
    void updateWhoseFunctionWritesItsRowCountsThatRowOnce() throws Exception {
        tables.run(tx -> tx.update(NOTES, "a", "", note -> {
            tx.put(NOTES, "a", TEXT_OF_100_BYTE_ROW.repeat(2));
            return TEXT_OF_100_BYTE_ROW;
        }));

        assertThat(notes()).isEqualTo(Map.of("a", TEXT_OF_100_BYTE_ROW));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void loopThatRemovesTheFirstRowDoesNotRevisitRemovedOnes(boolean isDescending) {
        int rowCount = 200;
        Tree stored = Tree.EMPTY;
        for (int key = 0; key < rowCount; key++) {
            stored = stored.put(JOBS.keys().encode(key), "{}".getBytes(UTF_8));
        }
        CountingRows rows = new CountingRows(stored, new AtomicInteger());
        var codecs = Tables.codecsOf(List.of(JOBS), JsonType.newMapper());
        Transaction tx = new TableWriter(new TableReader.Catalog(codecs, Indexes.NONE), rows, tables);
        Scan<Integer, Job> scan = isDescending ? tx.scan(JOBS).descending() : tx.scan(JOBS);

        for (int i = 0; i < rowCount; i++) {
            tx.remove(JOBS, scan.first().orElseThrow().getKey());
        }

        assertThat(scan.first()).isEmpty();
        assertThat(rows.scanned).hasValueLessThan(5 * rowCount);
    }

    private record CountingRows(Rows base, AtomicInteger scanned) implements Rows {
        @Override
        public byte[] get(byte[] key) {
            return base.get(key);
        }

        @Override
        public Iterator<Row> scan(byte[] from, byte[] to, boolean isDescending) {
            Iterable<Row> rows = () -> base.scan(from, to, isDescending);
            return StreamSupport.stream(rows.spliterator(), false)
                    .peek(row -> scanned.incrementAndGet())
                    .iterator();
        }
    }

    @Test
    void valueIsCopiedWhenItIsStoredAndWhenItIsRead() throws Exception {
        tables.run(tx -> {
            List<String> tags = new ArrayList<>(List.of("a"));
            tx.put(TAGS, "k", new Tags(tags));
            tags.add("after the put");
            tx.get(TAGS, "k").orElseThrow().tags().add("after the get");
        });

        assertThat(tables.<List<Tags>>read(tx -> tx.scan(TAGS).values())).containsExactly(new Tags(List.of("a")));
    }

    @Test
    void mistakesInAHandlerSayWhatToDo() {
        assertThatThrownBy(() -> tables.run(tx -> tx.update(NOTES, "k", note -> note)))
                .isInstanceOf(NoSuchElementException.class)
                .hasMessage("The table 'notes' has no row k.");
        assertThatNullPointerException()
                .isThrownBy(() -> tables.run(tx -> tx.update(NOTES, "k", "", note -> null)))
                .withMessageContaining("remove()");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> tables.run(tx -> tx.get(NEW_JOBS, 1L)))
                .withMessageContaining("does not have this table 'jobs'");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> tables.run(tx -> tx.scan(NOTES).limit(-1)))
                .withMessageContaining("limit");
    }

    @Test
    void mistakesInADeclarationFailAtOnce() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Tables.onHeap(JOBS, NEW_JOBS))
                .withMessageContaining("Two tables have the name 'jobs'");
        assertThatNullPointerException()
                .isThrownBy(() -> Tables.onHeap(JOBS, null))
                .withMessageContaining("above the handlers");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Table.of("my table", String.class, String.class))
                .withMessageContaining("A name must have");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Table.of("t", String.class, List.class))
                .withMessageContaining("Put it in a record");
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        Service.named("s").transactional(Tables.onHeap(Table.of("t", String.class, Runnable.class))))
                .withMessageContaining("values of table 't'");
        assertThatIllegalStateException()
                .isThrownBy(() -> Tables.inRocksDb(JOBS).maxBytes(1));
    }

    @Test
    void queryCannotWriteEvenWithACast() throws Exception {
        assertThat(tables.<Boolean>read(tx -> tx instanceof Transaction)).isFalse();
        assertThat(tables.store.<Boolean>inspect(tables, tx -> tx instanceof Transaction))
                .isFalse();
    }

    @Test
    void transactionFailsOnAnotherThreadAndAfterItsHandler() throws Exception {
        List<Runnable> lateUses = new ArrayList<>();
        tables.run(tx -> {
            lateUses.add(() -> tx.put(NOTES, "late", ""));
            lateUses.add(tx.scan(NOTES)::values);
            lateUses.add(tx.scan(NOTES).iterator()::next);
            assertThatThrownBy(CompletableFuture.runAsync(lateUses.get(0))::join)
                    .hasMessageContaining("only on the handler's thread");
        });

        lateUses.forEach(use -> assertThatIllegalStateException().isThrownBy(use::run));
        assertThat(notes()).isEmpty();
    }

    @Test
    void handlerStopsAtTheWriteThatExceedsAnEntry() {
        tables.maxChangeBytes = 150;
        List<String> written = new ArrayList<>();

        assertThatThrownBy(() -> tables.run(tx -> List.of("a", "b", "c").forEach(key -> {
                    tx.put(NOTES, key, TEXT_OF_100_BYTE_ROW);
                    written.add(key);
                })))
                .hasMessage("too large");
        assertThat(written).containsExactly("a");
    }

    @Test
    void oldReleaseKeepsANewTableAndANewField() throws Exception {
        tables.restart(Tables.onHeap(NEW_JOBS, NOTES));
        tables.run(tx -> {
            tx.put(NEW_JOBS, 1L, new NewJob(NewKind.EMAIL, 0, Optional.of("read first")));
            tx.put(NEW_JOBS, 2L, new NewJob(NewKind.EMAIL, 0, Optional.of("overwritten unread")));
            tx.put(NOTES, "k", "v");
        });

        tables.restart(Tables.onHeap(JOBS));
        tables.run(tx -> {
            tx.put(JOBS, 3, new Job(Kind.EMAIL, 3));
            tx.update(JOBS, 1, job -> new Job(job.kind(), 1));
            tx.get(JOBS, 3);
            tx.put(JOBS, 2, new Job(Kind.EMAIL, 2));
        });

        tables.restart(Tables.onHeap(NEW_JOBS, NOTES));
        assertThat(notes()).isEqualTo(Map.of("k", "v"));
        assertThat(tables.<List<NewJob>>read(tx -> tx.scan(NEW_JOBS).values()))
                .containsExactly(
                        new NewJob(NewKind.EMAIL, 1, Optional.of("read first")),
                        new NewJob(NewKind.EMAIL, 2, Optional.of("overwritten unread")),
                        new NewJob(NewKind.EMAIL, 3, Optional.empty()));
    }

    @Test
    void rowThatDoesNotDecodeFailsOnlyItsReadersAndCanBeRemoved() throws Exception {
        tables.restart(Tables.onHeap(NEW_JOBS));
        tables.run(tx -> tx.put(NEW_JOBS, 1L, new NewJob(NewKind.SMS, 0, Optional.empty())));
        tables.restart(Tables.onHeap(JOBS));
        Job job = new Job(Kind.EMAIL, 0);

        tables.run(tx -> {
            tx.put(JOBS, 2, job);
            assertThat(tx.scan(JOBS).keys()).containsExactly(1, 2);
            for (Runnable reader :
                    List.<Runnable>of(() -> tx.get(JOBS, 1), tx.scan(JOBS)::values, () -> tx.put(JOBS, 1, job))) {
                assertThatIllegalStateException()
                        .isThrownBy(reader::run)
                        .withMessageContainingAll("the row 1 of table 'jobs'", "SMS");
            }
            tx.remove(JOBS, 1);
        });

        assertThat(tables.<Map<Integer, Job>>read(tx -> tx.scan(JOBS).toMap())).isEqualTo(Map.of(2, job));
    }

    @Test
    void changedKeyTypeFailsInsteadOfMissingTheRows() throws Exception {
        Table<String, Job> byText = Table.of("jobs", String.class, Job.class);
        tables.run(tx -> tx.put(JOBS, 1, new Job(Kind.EMAIL, 0)));
        tables.restart(Tables.onHeap(byText));

        assertThatIllegalStateException()
                .isThrownBy(() -> tables.read(tx -> tx.get(byText, "1")))
                .withMessageContaining("keys of another type than String");
    }

    @Test
    void checkpointOfAnotherKindOfStoreIsRejected() throws Exception {
        Path checkpoint = Files.createDirectory(dir.resolve("sqlite"));
        Files.writeString(checkpoint.resolve("data.db"), "rows");

        for (Tables release : List.of(Tables.onHeap(NOTES), Tables.inRocksDb(NOTES))) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> tables.restartFrom(checkpoint, release))
                    .withMessageContaining("checkpoint does not come from tables");
        }
    }

    @Test
    void budgetCountsTheEarlierHandlersOfABatch() throws Exception {
        tables.evaluate(tx -> tx.put(NOTES, "a", TEXT_OF_100_BYTE_ROW));
        tables.evaluate(tx -> tx.put(NOTES, "b", TEXT_OF_100_BYTE_ROW));
        assertThatThrownBy(() -> tables.evaluate(tx -> tx.put(NOTES, "c", TEXT_OF_100_BYTE_ROW)))
                .isInstanceOf(QuotaExceededException.class)
                .hasMessageContainingAll("250 bytes", "Tables.maxBytes()");
        tables.evaluate(tx -> tx.remove(NOTES, "a"));
        tables.run(tx -> tx.put(NOTES, "d", TEXT_OF_100_BYTE_ROW));

        assertThat(notes()).containsOnlyKeys("b", "d");
        assertThat(tables.store.usage()).contains(new Usage(200, 250, false));
    }

    @Test
    void beyondTheBudgetOnlyCommandsThatGrowFail() throws Exception {
        tables.run(tx -> List.of("a", "b").forEach(key -> tx.put(NOTES, key, TEXT_OF_100_BYTE_ROW)));
        tables.restart(Tables.onHeap(NOTES).maxBytes(1));

        assertThatThrownBy(() -> tables.run(tx -> tx.update(NOTES, "a", note -> note + "x")))
                .isInstanceOf(QuotaExceededException.class);
        tables.run(tx -> tx.update(NOTES, "a", note -> note.replace('x', 'y')));
        tables.run(tx -> {
            tx.put(NOTES, "c", "smaller");
            tx.remove(NOTES, "b");
        });

        assertThat(notes()).containsOnlyKeys("a", "c");
    }

    @Test
    void storesShareTheirBudgetsUntilTheyClose(@TempDir Path empty) {
        HeapBudget rows = HeapBudget.of(10);
        HeapBudget keys = HeapBudget.of(10);
        try (RowStore second = HeapRows.open(empty, rows, keys)) {
            try (RowStore first = HeapRows.open(empty, rows, keys)) {
                first.write(List.of(new Row(new byte[5], new byte[5])));
                first.records().write(Map.of("k", new byte[9]), List.of());

                assertThatThrownBy(() -> second.checkGrowth(1)).isInstanceOf(QuotaExceededException.class);
                assertThatThrownBy(second::checkNewKey).hasMessageContaining("Request keys");
            }
            second.checkGrowth(10);
            second.checkNewKey();
        }
    }
}
