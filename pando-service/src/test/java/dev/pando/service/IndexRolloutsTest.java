package dev.pando.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.pando.StateMachine;
import dev.pando.service.indexes.IndexFindings.Extent;
import dev.pando.service.indexes.IndexState;
import dev.pando.service.rows.HeapBudget;
import dev.pando.service.rows.KeyCodec;
import dev.pando.service.rows.StoredKey;
import dev.pando.service.tables.EntrySearch;
import dev.pando.service.tables.TableReader;
import dev.pando.testsupport.Sweep;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks lookups during a rolling upgrade, in which the members' releases declare different indexes of one table. The
 * leader's release decides which index entries are stored, but each member must find rows by its own index function. A
 * <i>bystander</i> is a member that declares no index, and so shows the entries as they are stored.
 */
@Tag("slow")
final class IndexRolloutsTest {
    record User(String email) {}

    /** Runs the element of {@code actions} with this number in a transaction. */
    record Act(int number) implements Command<Void> {}

    enum Store {
        HEAP,
        ROCKSDB
    }

    private static final int MANY_ROWS = 20_001;
    private static final Table<Long, User> USERS = Table.of("users", Long.class, User.class);
    private static final Index<Long, User> EXACT = USERS.index("by-email", String.class, User::email);
    private static final Index<Long, User> LOWER =
            USERS.index("by-email", String.class, user -> user.email.toLowerCase(Locale.ROOT));
    private static final Service SERVICE = Service.named("users").command("act", Act.class);

    @TempDir
    Path dir;

    private final TestLeader leader = new TestLeader();
    private final List<Consumer<Transaction>> actions = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();
    private Store store = Store.HEAP;
    private DrivenService service;

    private record Member(OpenTables tables, Tables declared) {
        <V> List<Long> find(Index<Long, V> index, Object key) throws Exception {
            return tables.read(tx -> tx.scan(index).prefix(key).keys());
        }
    }

    IndexRolloutsTest() {
        leader.protocolLevel = 7;
    }

    @AfterEach
    void close() {
        members.forEach(member -> member.tables.close());
    }

    /** Adds a member whose release declares these indexes. */
    private Member add(Index<?, ?>... indexes) throws Exception {
        return add((store == Store.HEAP ? Tables.onHeap(USERS) : Tables.inRocksDb(USERS)).indexes(indexes));
    }

    private Member add(Tables declared) throws Exception {
        OpenTables tables = members.isEmpty()
                ? new OpenTables(dir, declared)
                : members.getFirst().tables.addMember(declared);
        members.add(new Member(tables, declared));
        return members.getLast();
    }

    private void elect(Member member) {
        leader.term++;
        leader.failures.clear();
        service = new DrivenService(
                SERVICE.transactional(member.declared)
                        .onVoidCommand(
                                Act.class, (tx, act) -> actions.get(act.number).accept(tx)),
                member.tables,
                leader);
    }

    /** Gives the leader enough virtual time to finish building or removing indexes. */
    private void settle() {
        service.batch();
        service.pass(Duration.ofMinutes(3));
    }

    private Act act(Consumer<Transaction> action) {
        actions.add(action);
        return new Act(actions.size() - 1);
    }

    private Act put(long id, String email) {
        return act(tx -> tx.put(USERS, id, new User(email)));
    }

    private static void load(Member member, int rows) throws Exception {
        member.tables.run(tx -> LongStream.range(0, rows).forEach(id -> tx.put(USERS, id, new User("u" + id))));
    }

    private static List<Object> storedEntries(Member member, String table) throws Exception {
        byte[] start = KeyCodec.startOf(table + "@by-email");
        return member.tables.read(tx -> {
            List<Object> entries = new ArrayList<>();
            ((TableReader) tx)
                    .scanRows(start, KeyCodec.endOf(start), false)
                    .forEachRemaining(
                            entry -> entries.add(StoredKey.decode(entry.key()).value()));
            return entries;
        });
    }

    private static IndexState stateOn(Member member) throws Exception {
        return member.tables.read(
                tx -> IndexState.allIn(((TableReader) tx).rows()).get("users@by-email"));
    }

    @ParameterizedTest
    @EnumSource
    void eachReleaseFindsRowsByItsOwnFunctionWhicheverLeads(Store chosen) throws Exception {
        store = chosen;
        Member bystander = add();
        Member old = add(EXACT);
        elect(old);
        service.batch(put(1, "Ann"), put(2, "bo"));
        settle();

        Member upgraded = add(LOWER);
        assertThat(upgraded.find(LOWER, "ann")).containsExactly(1L);
        service.batch(put(3, "Cy"), put(2, "Bo"));
        assertThat(upgraded.find(LOWER, "cy")).containsExactly(3L);
        assertThat(upgraded.find(LOWER, "bo")).containsExactly(2L);

        elect(upgraded);
        service.batch(act(tx -> tx.remove(USERS, 3L)));
        settle();
        assertThat(storedEntries(bystander, "users")).containsExactly(List.of("ann", 1L), List.of("bo", 2L));
        assertThat(old.find(EXACT, "Ann")).containsExactly(1L);
        assertThat(old.find(EXACT, "ann")).isEmpty();

        elect(old);
        settle();
        assertThat(storedEntries(bystander, "users")).containsExactly(List.of("Ann", 1L), List.of("Bo", 2L));
        assertThat(service.dueMs).isEqualTo(StateMachine.NO_DEADLINE);
    }

    @Test
    void changedFunctionOfAUniqueIndexRejectsADuplicateAndReportsAnOldOne() throws Exception {
        elect(add(EXACT.unique()));
        service.batch(put(1, "Ann"), put(2, "Bo"), put(3, "BO"));
        settle();

        elect(add(LOWER.unique()));
        assertThat(service.batch(put(4, "ANN"))).singleElement().asString().contains("The rows 1 and 4");
        settle();
        assertThat(leader.failures).isNotEmpty();
        assertThat(leader.logged).last().asString().contains("The rows 2 and 3");

        service.batch(put(3, "Cy"));
        settle();
        assertThat(leader.failures).isEmpty();
    }

    @Test
    void addingTighteningAndRemovingAnIndexOfALargeTableFailsNoLookup() throws Exception {
        Member without = add();
        load(without, MANY_ROWS);
        Member with = add(EXACT);
        assertThat(with.find(EXACT, "u9")).containsExactly(9L);
        elect(with);
        service.batch(put(MANY_ROWS, "u7"));
        settle();

        Index<Long, User> unique = EXACT.unique();
        Member tightened = add(unique);
        elect(tightened);
        settle();
        assertThat(leader.logged).last().asString().contains("The rows 7 and " + MANY_ROWS);
        assertThat(tightened.find(unique, "u9")).containsExactly(9L);
        assertThat(with.find(EXACT, "u9")).containsExactly(9L);

        elect(without);
        service.batch(put(-1, "u9"));
        assertThat(with.find(EXACT, "u9")).containsExactly(-1L, 9L);
        settle();
        assertThat(storedEntries(without, "users")).isEmpty();
        assertThat(with.find(EXACT, "u9")).containsExactly(-1L, 9L);
    }

    @Test
    void newUniqueIndexOfALargeTableRejectsADuplicateBeforeItIsBuilt() throws Exception {
        load(add(), MANY_ROWS);
        elect(add(EXACT.unique()));
        leader.nanosPerReading = 50_000_000; // the build gets one chunk

        assertThat(service.batch(put(-1, "u9999"))).singleElement().asString().contains("cannot both have u9999");
    }

    @Test
    void insertIndexesOnlyItsOwnRowWhileADuplicateExists() throws Exception {
        Member first = add();
        load(first, 1_000);
        first.tables.run(tx -> tx.put(USERS, 990L, new User("u7")));
        AtomicInteger calls = new AtomicInteger();
        Index<Long, User> counting = USERS.index("by-email", String.class, user -> {
            calls.incrementAndGet();
            return user.email;
        });
        elect(add(counting.unique()));
        settle();
        calls.set(0);

        assertThat(service.batch(put(-1, "new"))).isEmpty();

        assertThat(calls).hasValueLessThan(5);
    }

    @Test
    void rowThatTheFunctionRejectsIsReportedAndFailsNoLookup() throws Exception {
        Member first = add();
        load(first, 1_000);
        first.tables.run(tx -> tx.put(USERS, 990L, new User(null)));
        Member member = add(LOWER);
        elect(member);
        settle();
        assertThat(leader.logged).last().asString().contains("fails on the row 990");
        assertThat(member.find(LOWER, "u999")).containsExactly(999L);

        service.batch(put(990, "Ann"));
        settle();

        assertThat(member.find(LOWER, "ann")).containsExactly(990L);
        assertThat(leader.failures).isEmpty();
    }

    @Test
    void functionThatThrowsAnErrorDoesNotStopAFollower() throws Exception {
        elect(add());
        Index<Long, User> failing = USERS.index("by-email", String.class, user -> {
            if (user.email.isEmpty()) {
                throw new AssertionError("no email");
            }
            return user.email;
        });
        Member follower = add(failing);

        service.batch(put(1, ""), put(2, "bo"));

        assertThat(follower.find(failing, "bo")).containsExactly(2L);
    }

    @Test
    void uniquenessIsRecordedOnlyOnceNoMemberWouldTakeItForAnotherIndex() throws Exception {
        leader.protocolLevel = 6;
        Member old = add(EXACT);
        elect(old);
        service.batch(put(1, "ann"));
        settle();
        IndexState before = stateOn(old);

        elect(add(EXACT.unique()));
        assertThat(service.batch(put(2, "ann"))).hasSize(1);
        settle();
        assertThat(stateOn(old)).isEqualTo(before);

        leader.protocolLevel = 7;
        settle();
        assertThat(stateOn(old).isUnique()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void indexWhoseDifferencesExceedTheBudgetIsSearchedUntilItIsRebuilt(Store chosen) throws Exception {
        store = chosen;
        Member old = add(EXACT);
        elect(old);
        load(old, 100);
        service.batch(put(7, "Ann"), put(8, "Bo"));
        settle();
        old.tables.findingsBudget = HeapBudget.of(10);

        Index<Long, User> unique = LOWER.unique();
        Member upgraded = add(unique);
        assertThat(extentOn(upgraded, unique)).isEqualTo(Extent.TOO_MANY);
        assertThat(upgraded.find(unique, "ann")).containsExactly(7L);
        elect(upgraded);
        assertThat(service.batch(put(9, "BO"))).singleElement().asString().contains("The rows 8 and 9");
        settle();

        assertThat(extentOn(upgraded, unique)).isEqualTo(Extent.LISTED);
        assertThat(upgraded.find(unique, "ann")).containsExactly(7L);
        assertThat(old.tables.findingsBudget.freeBytes()).isEqualTo(10);
        assertThat(service.dueMs).isEqualTo(StateMachine.NO_DEADLINE);
    }

    private static Extent extentOn(Member member, Index<Long, User> index) throws Exception {
        return member.tables.read(
                tx -> ((TableReader) tx).indexes().find(index).findings().extent());
    }

    @Test
    void searchContinuesOverSeveralPassesInBothDirections() throws Exception {
        Member first = add();
        load(first, EntrySearch.MAX_ENTRIES_PER_PASS + 2);
        Member listing = add(EXACT);
        first.tables.findingsBudget = HeapBudget.of(10);
        Member searching = add(EXACT);

        List<Long> expected = listing.tables.read(tx -> tx.scan(EXACT).keys());

        assertThat(searching.tables.<List<Long>>read(tx -> tx.scan(EXACT).keys()))
                .isEqualTo(expected);
        assertThat(searching.tables.<List<Long>>read(
                        tx -> tx.scan(EXACT).descending().keys()))
                .isEqualTo(expected.reversed());
    }

    static int[] seeds() {
        return Sweep.seeds(24, 4);
    }

    /** Some members have so small a budget that they alternate between corrections and searches. */
    @ParameterizedTest
    @MethodSource("seeds")
    void everyMemberAgreesWithItsTableWhileLeadersOfOtherReleasesStopHalfway(int seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        store = seed % 8 == 0 ? Store.ROCKSDB : Store.HEAP;
        Index<Long, User> byLength = USERS.index("by-email", Integer.class, user -> user.email.length());
        List<Index<Long, User>> indexes = List.of(EXACT, LOWER, LOWER.unique(), byLength);
        Member bystander = add();
        for (Index<Long, User> index : indexes) {
            bystander.tables.findingsBudget = HeapBudget.of(random.nextBoolean() ? 300 : 1 << 20);
            add(index);
        }

        for (int term = 0; term < 12; term++) {
            elect(members.get(random.nextInt(members.size())));
            for (int left = random.nextInt(10); left > 0; left--) {
                leader.nanosPerReading = random.nextInt(3) * 10_000_000L; // a slow chunk lets the commands in
                assertThat(service.batch(randomWrite(random), randomWrite(random), randomWrite(random)))
                        .allMatch(failure -> failure.contains("cannot both have"));
                for (int i = 0; i < indexes.size(); i++) {
                    assertAgreesWithTable(members.get(i + 1), indexes.get(i));
                }
            }
        }

        elect(members.get(1));
        settle();
        assertThat(storedEntries(bystander, "users")).isEqualTo(storedEntries(members.get(1), "users"));
        assertThat(extentOn(members.get(1), EXACT)).isEqualTo(Extent.LISTED);
        assertThat(service.dueMs).isEqualTo(StateMachine.NO_DEADLINE);
    }

    private Act randomWrite(SplittableRandom random) {
        long id = random.nextInt(40);
        String email = (random.nextBoolean() ? "a" : "A") + random.nextInt(200);
        return random.nextInt(5) == 0 ? act(tx -> tx.remove(USERS, id)) : put(id, email);
    }

    @SuppressWarnings("unchecked") // the keys are strings or integers
    private static void assertAgreesWithTable(Member member, Index<Long, User> index) throws Exception {
        Comparator<User> order = Comparator.comparing(
                user -> (Comparable<Object>) index.definition().function().apply(user));
        member.tables.read(tx -> assertThat(tx.scan(index).stream().toList())
                .isEqualTo(tx.scan(USERS).stream()
                        .sorted(Map.Entry.comparingByValue(order))
                        .toList()));
    }

    @Test
    void formerLeaderChecksTheChangesThatReplaceItsBatch() throws Exception {
        Member old = add(EXACT);
        elect(old);
        settle();
        service.evaluate(put(1, "Ann"));

        elect(add(LOWER));
        service.batch(put(1, "Ann"));

        assertThat(old.find(EXACT, "Ann")).containsExactly(1L);
    }

    @Test
    void renamedConstantKeepsItsPlaceOnAMemberThatReplaysTheLog() throws Exception {
        Index<Long, User> before = USERS.index("by-email", Size.class, user -> Size.valueOf(user.email));
        Index<Long, User> after = USERS.index(
                "by-email", RenamedSize.class, user -> user.email.equals("BIG") ? RenamedSize.WIDE : RenamedSize.SMALL);
        Member old = add(before);
        Member renamed = add(after);

        elect(old);
        service.batch(put(1, "SMALL"), put(2, "BIG"));

        assertThat(renamed.tables.<List<Long>>read(tx -> tx.scan(after).keys())).containsExactly(2L, 1L);
    }

    enum Size {
        BIG,
        SMALL
    }

    enum RenamedSize {
        @JsonProperty("BIG")
        WIDE,
        SMALL
    }

    enum Plan {
        FREE
    }

    enum LaterPlan {
        FREE,
        PAID
    }

    record Account(String email, Plan plan) {}

    record LaterAccount(String email, LaterPlan plan) {}

    private static final Table<Long, Account> ACCOUNTS = Table.of("accounts", Long.class, Account.class);
    private static final Table<Long, LaterAccount> LATER = Table.of("accounts", Long.class, LaterAccount.class);
    private static final Index<Long, Account> OF_ACCOUNTS = ACCOUNTS.index("by-email", String.class, Account::email);

    /** Returns a member that cannot decode row 2, which a later release has given an unknown enum constant. */
    private Member oldMemberBesideAnUndecodableRow(Index<?, ?>... laterIndexes) throws Exception {
        Member old = add(Tables.onHeap(ACCOUNTS).indexes(OF_ACCOUNTS));
        elect(old);
        service.batch(act(tx -> tx.put(ACCOUNTS, 1L, new Account("ann", Plan.FREE))));
        service.batch(act(tx -> tx.put(ACCOUNTS, 2L, new Account("bo", Plan.FREE))));
        settle();
        elect(add(Tables.onHeap(LATER).indexes(laterIndexes)));
        service.batch(act(tx -> tx.put(LATER, 2L, new LaterAccount("bo", LaterPlan.PAID))));
        settle();
        return old;
    }

    @Test
    void undecodableRowKeepsItsEntryAndFailsOnlyItsOwnLookups() throws Exception {
        Member old = oldMemberBesideAnUndecodableRow(LATER.index("by-email", String.class, LaterAccount::email));
        service.batch(act(tx -> tx.put(LATER, 2L, new LaterAccount("cy", LaterPlan.PAID))));
        Member restarted = add(old.declared);
        elect(restarted);
        settle();

        for (Member member : List.of(old, restarted)) {
            assertThat(member.find(OF_ACCOUNTS, "ann")).containsExactly(1L);
            assertThatThrownBy(() -> member.tables.read(
                            tx -> tx.scan(OF_ACCOUNTS).prefix("cy").values()))
                    .hasMessageContaining("cannot decode the row 2");
        }

        service.batch(act(tx -> tx.removeAll(tx.scan(OF_ACCOUNTS).unreadable())));
        assertThat(storedEntries(old, "accounts")).containsExactly(List.of("ann", 1L));
        assertThat(leader.failures).isEmpty();
    }

    @Test
    void lookupDoesNotMissAnUndecodableRowThatNoReleaseHasIndexed() throws Exception {
        Member old = oldMemberBesideAnUndecodableRow();

        assertThatThrownBy(() -> old.find(OF_ACCOUNTS, "bo")).hasMessageContaining("cannot decode the row 2");
        assertThat(old.tables.<List<Long>>read(
                        tx -> tx.scan(OF_ACCOUNTS).readable().keys()))
                .containsExactly(1L);
    }

    record Task(boolean isDone) {}

    @Test
    void correctionChangesItsDirectionWhenAWriteSwapsTheKeysOfTwoFunctions() throws Exception {
        Table<Long, Task> tasks = Table.of("tasks", Long.class, Task.class);
        Index<Long, Task> done = tasks.index("by-state", Boolean.class, Task::isDone);
        Index<Long, Task> open = tasks.index("by-state", Boolean.class, task -> !task.isDone);
        elect(add(Tables.onHeap(tasks).indexes(done)));
        Member upgraded = add(Tables.onHeap(tasks).indexes(open));

        service.batch(act(tx -> tx.put(tasks, 1L, new Task(false))));
        service.batch(act(tx -> tx.put(tasks, 1L, new Task(true))));

        assertThat(upgraded.find(open, true)).isEmpty();
        assertThat(upgraded.find(open, false)).containsExactly(1L);
    }

    record Counted(String email, int logins) {}

    record LaterCounted(String email, @Nullable Integer logins) {}

    @Test
    void rowThatLacksAPrimitiveFieldLosesItsEntryWhenItIsRemoved() throws Exception {
        Table<Long, Counted> table = Table.of("users", Long.class, Counted.class);
        Table<Long, LaterCounted> later = Table.of("users", Long.class, LaterCounted.class);
        Index<Long, Counted> index =
                table.index("by-email", String.class, Counted::email).unique();
        Index<Long, LaterCounted> laterIndex =
                later.index("by-email", String.class, LaterCounted::email).unique();
        Member old = add(Tables.onHeap(table).indexes(index));
        elect(old);
        settle();
        elect(add(Tables.onHeap(later).indexes(laterIndex)));
        settle();
        service.batch(act(tx -> tx.put(later, 1L, new LaterCounted("ann", null))));

        elect(old);
        service.batch(act(tx -> tx.remove(table, 1L)));

        assertThat(service.batch(act(tx -> tx.put(table, 2L, new Counted("ann", 0)))))
                .isEmpty();
        assertThat(old.find(index, "ann")).containsExactly(2L);
    }

    @ParameterizedTest
    @ValueSource(longs = {10, 1 << 20})
    void newUniqueIndexAdmitsNoDuplicateOfAnUndecodableRow(long budgetBytes) throws Exception {
        Member old = oldMemberBesideAnUndecodableRow();
        old.tables.findingsBudget = HeapBudget.of(budgetBytes);
        elect(add(Tables.onHeap(ACCOUNTS).indexes(OF_ACCOUNTS.unique())));
        Act insert = act(tx -> tx.put(ACCOUNTS, 3L, new Account("bo", Plan.FREE)));

        assertThat(service.batch(insert)).singleElement().asString().contains("cannot decode the row 2");
        assertThat(service.batch(act(tx -> tx.remove(ACCOUNTS, 2L)), insert)).isEmpty();
    }

    @Test
    void entryThatAnotherFunctionGaveAnUndecodableRowIsNotTrusted() throws Exception {
        Member old = oldMemberBesideAnUndecodableRow(
                LATER.index("by-email", String.class, account -> account.email.toUpperCase(Locale.ROOT)));
        assertThatThrownBy(() -> old.find(OF_ACCOUNTS, "bo")).hasMessageContaining("cannot decode the row 2");

        elect(old);
        settle();
        assertThatThrownBy(() -> old.find(OF_ACCOUNTS, "bo")).hasMessageContaining("cannot decode the row 2");
        assertThat(leader.logged).last().asString().contains("cannot decode the row 2");

        service.batch(act(tx -> tx.remove(ACCOUNTS, 2L)));
        settle();
        assertThat(storedEntries(old, "accounts")).containsExactly(List.of("ann", 1L));
        assertThat(leader.failures).isEmpty();
    }

    @Test
    void scanForUnreadableRowsDoesNotMissOneThatNoReleaseHasIndexed() throws Exception {
        Member old = oldMemberBesideAnUndecodableRow();

        assertThatThrownBy(() ->
                        old.tables.read(tx -> tx.scan(OF_ACCOUNTS).unreadable().count()))
                .hasMessageContaining("cannot decode the row 2");
    }
}
