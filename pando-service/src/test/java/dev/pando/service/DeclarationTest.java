package dev.pando.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pando.AccessRole;
import dev.pando.Raft;
import dev.pando.internal.service.BlockingSnapshots;
import dev.pando.service.Bank.Deposit;
import dev.pando.service.Bank.Place;
import dev.pando.service.Bank.Withdraw;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A mistake in a declaration fails before a member starts. */
final class DeclarationTest {
    private static final Service EMPTY = Service.named("s");

    record Ping() implements Command<Void> {}

    private static void assertRejected(Supplier<?> declaration, String reason) {
        assertThatIllegalArgumentException().isThrownBy(declaration::get).withMessageContaining(reason);
    }

    @Test
    void namesAndClassesAreValidAndUnique() {
        assertRejected(() -> EMPTY.command("a b", Ping.class), "1 to 100");
        assertRejected(() -> EMPTY.command("a".repeat(101), Ping.class), "1 to 100");
        assertRejected(() -> Bank.SERVICE.command("overdrawn", Ping.class), "already declares the error");
        assertRejected(() -> Bank.SERVICE.command("again", Deposit.class), "already declares the command");
    }

    @Test
    void unusableTypeIsRejected() {
        interface Abstract extends Command<Void> {}
        record Both() implements Command<Void>, Query<Void> {}
        record Untyped() implements Command<Object> {}
        record BadComponent(Runnable job) implements Command<Void> {}
        record BadResult() implements Query<List<Runnable>> {}
        record BadKey() implements Query<Map<Withdraw, Long>> {}
        assertRejected(() -> EMPTY.command("c", Abstract.class), "abstract");
        assertRejected(() -> EMPTY.command("c", Both.class), "both");
        assertRejected(() -> EMPTY.command("c", Untyped.class), "type of its result");
        assertRejected(() -> EMPTY.command("c", BadComponent.class), "Runnable");
        assertRejected(() -> EMPTY.query("q", BadResult.class), "Runnable");
        assertRejected(() -> EMPTY.query("q", BadKey.class), "Withdraw");
        assertRejected(() -> EMPTY.error("e", IllegalStateException.class), "class of your own");
    }

    @Test
    void invalidSettingIsRejected() {
        assertRejected(() -> EMPTY.since(1, Ping.class), "does not declare");
        assertRejected(() -> EMPTY.requireRole(AccessRole.ADMIN, Ping.class), "does not declare");
        assertRejected(() -> Bank.SERVICE.since(-1, Deposit.class), "0 or more");
        assertRejected(() -> EMPTY.keepKeys(Duration.ofMillis(999), 1), "a second");
        assertRejected(() -> EMPTY.keepKeys(Duration.ofHours(1), 0), "one key");
    }

    @Test
    void eachRequestHasExactlyOneHandler() {
        Handlers<?, ?> complete = Place.HEAP.handlers();
        assertRejected(() -> complete.onVoidCommand(Ping.class, (bank, ping) -> {}), "does not declare");
        assertRejected(() -> complete.onCommand(Deposit.class, (bank, deposit) -> null), "already has");
        assertRejected(() -> complete.onDeadline(bank -> 0L, (bank, context) -> {}), "already has");
        assertThatIllegalStateException()
                .isThrownBy(() -> Bank.SERVICE.onHeap(Bank::new).register(Raft.options()))
                .withMessageContainingAll("command 'deposit'", "query 'cover'");
    }

    @Test
    void onlyAServiceOnTheHeapMakesMembersTakeTurnsAtSnapshots() {
        assertThat(takesTurns(Place.HEAP.handlers())).isTrue();
        assertThat(takesTurns(Place.ROCKSDB.handlers())).isFalse();
        assertThat(takesTurns(EMPTY.transactional(Tables.onHeap(Table.of("t", String.class, String.class)))))
                .isFalse();
    }

    private static boolean takesTurns(Handlers<?, ?> handlers) {
        return handlers.register(Raft.options()).machines().get(0).factory() instanceof BlockingSnapshots;
    }

    @Test
    void stateThatASnapshotCannotHoldIsRejected() {
        interface Open {}
        class Inner {}
        record WithRandom(Random random) {}
        record WithOpen(List<Open> all) {}
        record WithInner(Inner inner) {}
        Bank shared = new Bank();
        assertRejected(() -> EMPTY.onHeap(() -> shared), "the same");
        assertRejected(() -> EMPTY.onHeap(TreeMap::new), "class of your own");
        assertRejected(() -> EMPTY.onHeap(() -> new WithRandom(null)), "WithRandom.random");
        assertRejected(() -> EMPTY.onHeap(() -> new WithOpen(null)), "Seal it");
        assertRejected(() -> EMPTY.onHeap(() -> new WithInner(null)), "constructor without parameters");
    }
}
