package dev.pando.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Readiness;
import dev.pando.service.values.FieldHistory;
import dev.pando.service.values.JsonType;
import dev.pando.service.values.RowJson;
import dev.pando.service.values.RowLayout;
import dev.pando.testkit.TestCluster;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Rolls out and rolls back each change that docs/guide/tables.md allows, and tries changes that it forbids. A release
 * <i>objects</i> if it would misread the stored rows, which keeps its member from becoming ready.
 */
final class ReleaseChangesTest {
    @TempDir
    Path dir;

    record Item(String name, int count) {}

    record Renamed(String name, int count) {}

    record WithOptional(String name, int count, Optional<String> note) {}

    record WithRequired(String name, int count, long weight) {}

    record KeptName(@JsonProperty("name") String title, int count) {}

    @JsonIgnoreProperties("count")
    record Without(String name) {}

    record Wider(String name, long count) {}

    record Decimal(String name, BigDecimal count) {}

    record Unannotated(String title, int count) {}

    @JsonIgnoreProperties("name")
    record Replaced(String title, int count) {}

    record ReadsBoth(@JsonAlias("title") String name, int count) {}

    record WritesNew(@JsonAlias("name") String title, int count) {}

    record RenamedOptional(String name, int count, Optional<String> remark) {}

    record WritesThird(@JsonAlias("title") String label, int count) {}

    record Third(String label, int count) {}

    record Both(String title, int count, Optional<String> name) {}

    record OptionalCount(String name, Optional<Integer> count) {}

    record BoxedCount(String name, Integer count) {}

    record Address(Optional<String> street) {}

    record Customer(String city, Address address) {}

    record FullAddress(Optional<String> street, Optional<String> city) {}

    record MovedCustomer(FullAddress address) {}

    record Chain(Optional<Integer> count, Optional<Chain> next) {}

    record CountedChain(int count, Optional<CountedChain> next) {}

    record Listed(List<String> tags, Map<String, Integer> counts) {}

    record Distinct(Set<String> tags, Map<String, Integer> counts) {}

    record Numbered(List<String> tags, Map<Integer, Integer> counts) {}

    record Timed(String name, Instant count) {}

    enum Status {
        OPEN,
        CANCELED
    }

    enum More {
        NEW,
        OPEN,
        CANCELED
    }

    enum Corrected {
        OPEN,
        @JsonProperty("CANCELED")
        CANCELLED
    }

    enum Misspelt {
        OPEN,
        CANCELLED
    }

    enum Lower {
        OPEN,
        @JsonProperty("canceled")
        CANCELED
    }

    enum LowerCorrected {
        OPEN,
        @JsonProperty("canceled")
        CANCELLED
    }

    record Debt(String debtor, String creditor) {}

    record Loan(String borrower, String creditor) {}

    record Swapped(String creditor, String debtor) {}

    /** One release's view of the table's only row. */
    private record Release<K, V>(Table<K, V> table, K key, V value, List<Table<?, ?>> others) {
        @SuppressWarnings("unchecked")
        static <K, V> Release<K, V> of(K key, V value, Table<?, ?>... others) {
            return new Release<>(
                    Table.of("t", (Class<K>) key.getClass(), (Class<V>) value.getClass()), key, value, List.of(others));
        }

        static <V> Release<String, V> ofValue(V value) {
            return of("k", value);
        }

        Tables tables() {
            return Tables.onHeap(
                    Stream.concat(Stream.of(table), others.stream()).toArray(Table<?, ?>[]::new));
        }

        void write(OpenTables leader) throws Exception {
            leader.lead();
            leader.run(tx -> tx.put(table, key, value));
        }

        void assertReadBy(OpenTables member) throws Exception {
            assertThat(member.store.objection()).isNull();
            assertThat(member.<Map<K, V>>read(tx -> tx.scan(table).toMap())).isEqualTo(Map.of(key, value));
            assertThat(member.<Optional<V>>read(tx -> tx.get(table, key))).contains(value);
        }
    }

    private static final Release<String, Item> ITEM = Release.ofValue(new Item("tea", 2));
    private static final Release<String, Item> WITH_OTHER_TABLE =
            Release.of("k", ITEM.value, Table.of("other", Long.class, Item.class));
    private static final Release<String, Item> IN_RENAMED_TABLE =
            new Release<>(Table.of("renamed", String.class, Item.class), "k", ITEM.value, List.of());

    /** The releases in the order of their rollouts, by the start of a row of the guide's table. */
    private static final Map<String, List<List<Release<?, ?>>>> STEPS = Map.of(
            "Fix a handler, or add a table", List.of(List.of(ITEM, ITEM), List.of(ITEM, WITH_OTHER_TABLE)),
            "Add a field",
                    List.of(
                            List.of(ITEM, Release.ofValue(new WithOptional("tea", 2, Optional.empty()))),
                            List.of(ITEM, Release.ofValue(new WithRequired("tea", 2, 0)))),
            "Add an enum constant, or a case of a sealed type",
                    List.of(List.of(Release.of(Status.OPEN, Status.OPEN), Release.of(More.OPEN, More.OPEN))),
            "Rename a class, or a key's component",
                    List.of(
                            List.of(ITEM, Release.ofValue(new Renamed("tea", 2))),
                            List.of(Release.of(new Debt("a", "b"), 1), Release.of(new Loan("a", "b"), 1))),
            "Rename a field or an enum constant",
                    List.of(
                            List.of(ITEM, Release.ofValue(new KeptName("tea", 2))),
                            List.of(
                                    ITEM,
                                    Release.ofValue(new ReadsBoth("tea", 2)),
                                    Release.ofValue(new WritesNew("tea", 2))),
                            List.of(
                                    Release.of(Status.CANCELED, Status.CANCELED),
                                    Release.of(Corrected.CANCELLED, Corrected.CANCELLED)),
                            List.of(Release.of(Lower.CANCELED, 1), Release.of(LowerCorrected.CANCELLED, 1))),
            "Remove a field", List.of(List.of(ITEM, Release.ofValue(new Without("tea")))),
            "Widen a number",
                    List.of(
                            List.of(
                                    ITEM,
                                    Release.ofValue(new Wider("tea", 2)),
                                    Release.ofValue(new Decimal("tea", BigDecimal.valueOf(2)))),
                            List.of(Release.of(1, 1), Release.of(1L, 1))),
            "Rename a table", List.of(List.of(ITEM, ITEM)),
            "Change a key's components, or a field's type", List.of(List.of(ITEM, WITH_OTHER_TABLE)),
            "Remove a table", List.of(List.of(WITH_OTHER_TABLE, ITEM)));

    /**
     * The guide's rows that other tests cover: {@link TransactionalClusterTest} has the commands that only one release
     * knows, and {@link IndexRolloutsTest} has the indexes.
     */
    private static final Set<String> TESTED_ELSEWHERE = Set.of(
            "Change a scheduled command or an outbox's message",
            "Add a command or a query",
            "Add a field to a command",
            "Add or remove an index, change its function, or make it unique");

    static Stream<String> rowsOfTheGuide() throws IOException {
        return Files.readAllLines(Path.of("..", "docs", "guide", "tables.md")).stream()
                .dropWhile(line -> !line.startsWith("| Change |"))
                .takeWhile(line -> line.startsWith("|"))
                .skip(2)
                .map(line -> line.split("\\|", -1)[1].strip())
                .filter(change -> !TESTED_ELSEWHERE.contains(change));
    }

    @ParameterizedTest
    @MethodSource("rowsOfTheGuide")
    void bothReleasesReadTheRowDuringTheRolloutAndAfterARollback(String change) throws Exception {
        assertThat(STEPS).containsKey(change);
        for (List<Release<?, ?>> releases : STEPS.get(change)) {
            OpenTables old = started(releases.get(0));
            for (int i = 1; i < releases.size(); i++) {
                old = rollOut(old, releases.get(i - 1), releases.get(i));
            }
        }
    }

    private OpenTables started(Release<?, ?> release) throws Exception {
        OpenTables first = new OpenTables(dir, release.tables());
        release.write(first);
        return first;
    }

    private static OpenTables rollOut(OpenTables old, Release<?, ?> before, Release<?, ?> after) throws Exception {
        OpenTables upgraded = old.addMember(after.tables());
        for (int round = 0; round < 2; round++) {
            before.write(old);
            after.assertReadBy(upgraded);
            after.write(upgraded);
            before.assertReadBy(old);
            before.assertReadBy(upgraded.addMember(before.tables()));
        }
        return upgraded;
    }

    static Stream<Arguments> forbiddenChanges() {
        Release<?, ?> canceled = Release.of(Status.CANCELED, 1);
        return Stream.of(
                Arguments.of(ITEM, Release.ofValue(new Unannotated("", 0)), "drops the field name and adds title"),
                Arguments.of(
                        Release.ofValue(new WithOptional("tea", 2, Optional.of("hot"))),
                        Release.ofValue(new RenamedOptional("", 0, Optional.empty())),
                        "drops the field note and adds remark"),
                Arguments.of(
                        Release.ofValue(new Customer("York", new Address(Optional.empty()))),
                        Release.ofValue(new MovedCustomer(new FullAddress(Optional.empty(), Optional.empty()))),
                        "drops the field city and adds address.city"),
                Arguments.of(
                        Release.ofValue(new OptionalCount("tea", Optional.empty())), ITEM, "Item.count has no value"),
                Arguments.of(Release.ofValue(new BoxedCount("tea", null)), ITEM, "Item.count has no value"),
                Arguments.of(
                        Release.ofValue(
                                new Chain(Optional.of(1), Optional.of(new Chain(Optional.empty(), Optional.empty())))),
                        Release.ofValue(new CountedChain(0, Optional.empty())),
                        "CountedChain.next.count has no value"),
                Arguments.of(ITEM, IN_RENAMED_TABLE, "adds table 'renamed'"),
                Arguments.of(ITEM, Release.ofValue(new Timed("", Instant.EPOCH)), "Timed.count"),
                Arguments.of(Release.ofValue(new Wider("", 1L << 40)), ITEM, "Item.count"),
                Arguments.of(
                        Release.ofValue(new Listed(List.of("a", "a"), Map.of())),
                        Release.ofValue(new Distinct(Set.of(), Map.of())),
                        "lose data in Distinct.tags"),
                Arguments.of(
                        Release.ofValue(new Listed(List.of(), Map.of("07", 1, "7", 2))),
                        Release.ofValue(new Numbered(List.of(), Map.of())),
                        "lose data in Numbered.counts"),
                Arguments.of(ITEM, Release.of(1L, ITEM.value), "from (String) to (Long)"),
                Arguments.of(
                        Release.of(new Debt("a", "b"), 1),
                        Release.of(new Swapped("b", "a"), 1),
                        "creditor of its keys has moved"),
                Arguments.of(canceled, Release.of(Misspelt.CANCELLED, 1), "old name in @JsonProperty"),
                Arguments.of(
                        Release.ofValue(Status.CANCELED),
                        Release.ofValue(Misspelt.OPEN),
                        "Give a renamed constant or case its old name"));
    }

    @ParameterizedTest
    @MethodSource("forbiddenChanges")
    void releaseThatWouldMisreadRowsObjectsWhileAnyExist(Release<?, ?> before, Release<?, ?> after, String reason)
            throws Exception {
        OpenTables old = new OpenTables(dir, before.tables());
        old.lead();
        OpenTables upgraded = old.addMember(after.tables());
        assertThat(upgraded.store.objection()).isNull();

        before.write(old);

        assertThat(upgraded.store.objection()).contains("table 't'", reason);
        assertThat(old.addMember(after.tables()).store.objection()).contains(reason);
        assertThatThrownBy(() -> after.write(upgraded)).hasMessageContaining(reason);
        before.assertReadBy(old);

        old.run(tx -> tx.removeAll(tx.scan(before.table)));

        after.write(upgraded);
        after.assertReadBy(upgraded);
    }

    @Test
    void releaseThatKeepsDeclaringTheOldTableMayAddAnother() throws Exception {
        Release<String, Item> both = new Release<>(IN_RENAMED_TABLE.table, "k", ITEM.value, List.of(ITEM.table));
        OpenTables old = started(ITEM);
        OpenTables early = old.addMember(IN_RENAMED_TABLE.tables());
        assertThat(early.store.objection()).contains("keep the name 't'", "keep declaring table 't'");

        both.write(old.addMember(both.tables()));

        IN_RENAMED_TABLE.assertReadBy(early);
        ITEM.assertReadBy(old);
    }

    @Test
    void rollbackMayLackATableWithRowsAndDeclareARemovedOne() throws Exception {
        OpenTables old = started(ITEM);
        old.run(tx -> tx.removeAll(tx.scan(ITEM.table)));
        OpenTables upgraded = old.addMember(IN_RENAMED_TABLE.tables());
        IN_RENAMED_TABLE.write(upgraded);

        OpenTables rolledBack = upgraded.addMember(ITEM.tables());

        assertThat(rolledBack.store.objection()).isNull();
        ITEM.write(rolledBack);
        ITEM.assertReadBy(rolledBack);
    }

    @Test
    void tableWithRowsButNoRecordedShapeIsNotNew() throws Exception {
        Release<String, Item> both = new Release<>(IN_RENAMED_TABLE.table, "k", ITEM.value, List.of(ITEM.table));
        OpenTables unrecorded = started(ITEM).addMember(both.tables());
        unrecorded.run(tx -> tx.put(both.table, both.key, both.value));

        IN_RENAMED_TABLE.assertReadBy(unrecorded.addMember(IN_RENAMED_TABLE.tables()));
    }

    @Test
    void annotationDeclaresThatADroppedAndAnAddedFieldAreNoRename() throws Exception {
        Release<?, ?> replaced = Release.ofValue(new Replaced(null, 2));

        replaced.assertReadBy(started(ITEM).addMember(replaced.tables()));
    }

    @Test
    void aliasMustStayUntilTheRowsAreRewritten() throws Exception {
        Release<?, ?> second = Release.ofValue(new WritesNew("tea", 2));
        Release<?, ?> third = Release.ofValue(new Unannotated("tea", 2));
        OpenTables old = started(ITEM);
        OpenTables leader = old.addMember(second.tables());
        leader.lead();
        OpenTables last = leader.addMember(third.tables());
        assertThat(last.store.objection()).contains("still has the field name");

        second.write(leader);

        third.assertReadBy(last);
        assertThatThrownBy(() -> ITEM.assertReadBy(old)).hasMessageContaining("has written its field name as title");
    }

    @Test
    void rollbackStartsAndCanPassOverAndRemoveRowsThatItCannotDecode() throws Exception {
        Release<Status, Status> before = Release.of(Status.OPEN, Status.OPEN);
        Release<More, More> after = Release.of(More.NEW, More.OPEN);
        OpenTables upgraded = started(before).addMember(after.tables());
        after.write(upgraded);
        upgraded.run(tx -> tx.put(after.table, More.CANCELED, More.NEW));

        OpenTables rolledBack = upgraded.addMember(before.tables());

        assertThat(rolledBack.<List<Status>>read(
                        tx -> tx.scan(before.table).limit(1).readable().keys()))
                .containsExactly(Status.OPEN);
        rolledBack.run(tx ->
                assertThat(tx.removeAll(tx.scan(before.table).unreadable())).isEqualTo(2));
        before.assertReadBy(rolledBack);
    }

    /** A release that never leads records nothing, like release 0.6. */
    @Test
    void rowsWithoutARecordedShapeKeepTheirConstants() throws Exception {
        Map<Object, Object> renames = Map.of(Status.CANCELED, Corrected.CANCELLED, Lower.CANCELED, Lower.CANCELED);
        for (Map.Entry<Object, Object> keys : renames.entrySet()) {
            Release<Object, Integer> before = Release.of(keys.getKey(), 1);
            Release<Object, Integer> after = Release.of(keys.getValue(), 1);
            OpenTables old = new OpenTables(dir, before.tables());
            OpenTables early = old.addMember(after.tables());
            old.run(tx -> tx.put(before.table, before.key, 1));
            after.assertReadBy(early);

            OpenTables late = old.addMember(after.tables());
            after.write(late);

            after.assertReadBy(late);
            before.assertReadBy(old);
        }
    }

    @Test
    @Tag("real-clock")
    @Tag("extended")
    void memberWhoseReleaseObjectsIsNotReadyAndTheOthersContinue() {
        record Put() implements Command<Void> {}
        Service service = Service.named("items").command("put", Put.class);
        RaftOptions first = service.transactional(ITEM.tables())
                .onVoidCommand(Put.class, (tx, put) -> tx.put(ITEM.table, "k", ITEM.value))
                .register(Raft.options());
        RaftOptions second = service.transactional(
                        Release.ofValue(new Unannotated("", 0)).tables())
                .onVoidCommand(Put.class, (tx, put) -> {})
                .register(Raft.options());
        try (TestCluster cluster = TestCluster.start(first)) {
            Member old = cluster.members().get(0);
            service.of(old).submit(new Put());

            Member upgraded = cluster.restart(cluster.members().get(1), second);

            assertThatThrownBy(() -> upgraded.awaitReady(Duration.ofMinutes(1)))
                    .hasMessageContainingAll("Service 'items'", "table 't'", "@JsonProperty(\"name\")");
            assertThat(upgraded.readiness().state()).isEqualTo(Readiness.State.INCOMPATIBLE);
            service.of(old).submit(new Put());
            cluster.restart(upgraded, first).awaitReady(Duration.ofMinutes(1));
        }
    }

    @Test
    void rollbackOverTwoStepsOfARenameReadsNoMissingField() throws Exception {
        Release<?, ?> first = Release.ofValue(new ReadsBoth("tea", 2));
        Release<?, ?> second = Release.ofValue(new WritesNew("tea", 2));
        OpenTables old = started(ITEM);
        OpenTables between = old.addMember(first.tables());
        first.write(between);
        second.write(between.addMember(second.tables()));

        assertThatThrownBy(() -> ITEM.assertReadBy(old)).hasMessageContaining("has written its field name as title");
    }

    /** A release searches no row that is written after it has led, so only the read can notice this one. */
    @Test
    void unsearchedRowUnderAnyEarlierNameFailsItsRead() throws Exception {
        Release<String, Third> last = Release.ofValue(new Third("tea", 2));
        OpenTables old = new OpenTables(dir, ITEM.tables());
        old.lead();
        old.addMember(Release.ofValue(new WritesNew("", 0)).tables()).lead();
        old.addMember(Release.ofValue(new WritesThird("", 0)).tables()).lead();
        OpenTables upgraded = old.addMember(last.tables());
        upgraded.lead();

        old.run(tx -> tx.put(ITEM.table, "k", ITEM.value));

        assertThatThrownBy(() -> last.assertReadBy(upgraded)).hasMessageContaining("its field label as name");
    }

    @Test
    @Tag("slow")
    void releaseThatWouldLoseDataObjectsAtAnySizeOfTable() throws Exception {
        Table<Integer, Listed> listed = Table.of("t", Integer.class, Listed.class);
        Listed harmless = new Listed(List.of(), Map.of());
        Listed repeating = new Listed(List.of("a", "a"), Map.of());
        OpenTables old = new OpenTables(dir, Tables.onHeap(listed));
        old.lead();
        old.run(tx -> IntStream.range(0, 200_000).forEach(key -> tx.put(listed, key, harmless)));
        old.run(tx -> tx.put(listed, 200_000, repeating));

        OpenTables upgraded = old.addMember(Tables.onHeap(Table.of("t", Integer.class, Distinct.class)));

        assertThat(upgraded.store.objection()).contains("The row 200000 would lose data");
        old.run(tx -> tx.put(listed, 0, repeating));
        old.run(tx -> tx.put(listed, 200_000, harmless));
        assertThat(upgraded.store.objection()).contains("The row 0 would lose data");
    }

    @Test
    void earlierNameMayBeGivenToANewField() throws Exception {
        Release<?, ?> second = Release.ofValue(new WritesNew("tea", 2));
        Release<?, ?> third = Release.ofValue(new Unannotated("tea", 2));
        Release<?, ?> fourth = Release.ofValue(new Both("tea", 2, Optional.of("new")));
        OpenTables old = started(ITEM);
        second.write(old.addMember(second.tables()));
        OpenTables member = old.addMember(third.tables());
        third.write(member);

        fourth.write(old.addMember(fourth.tables()));

        third.assertReadBy(member);
    }

    static Stream<Object> valuesWithoutACount() {
        return Stream.of(new OptionalCount("tea", Optional.empty()), new BoxedCount("tea", null));
    }

    @ParameterizedTest
    @MethodSource("valuesWithoutACount")
    void primitiveFieldReadsNoZeroAfterARollback(Object value) throws Exception {
        Release<?, ?> nullable = Release.ofValue(value);
        OpenTables upgraded = started(ITEM).addMember(nullable.tables());
        nullable.write(upgraded);

        OpenTables rolledBack = upgraded.addMember(ITEM.tables());
        assertThat(rolledBack.store.objection()).isNull();
        rolledBack.lead();

        assertThatThrownBy(() -> ITEM.assertReadBy(rolledBack)).hasMessageContaining("Item.count has no value");
    }

    @Test
    void shapeOfReleaseSevenShowsOptionalAndRenamedFields() {
        RowLayout earlier = new RowJson<>(OptionalCount.class, JsonType.newMapper()).layout();
        RowLayout own = new RowJson<>(Item.class, JsonType.newMapper()).layout();

        FieldHistory history = FieldHistory.of(earlier.shape(), Map.of("name", "title", "title", "label"))
                .followedBy(own);

        assertThat(own.nullablePrimitivesIn(history)).containsExactly(new RowJson.Field(Item.class, "count"));
        assertThat(own.renamedIn(history))
                .isEqualTo(Map.of(
                        new RowJson.Field(Item.class, "title"), "name",
                        new RowJson.Field(Item.class, "label"), "name"));
    }

    @Test
    void listWithoutDuplicatesMayBecomeASet() throws Exception {
        Release<?, ?> distinct = Release.ofValue(new Distinct(Set.of("a"), Map.of()));

        distinct.assertReadBy(
                started(Release.ofValue(new Listed(List.of("a"), Map.of()))).addMember(distinct.tables()));
    }
}
