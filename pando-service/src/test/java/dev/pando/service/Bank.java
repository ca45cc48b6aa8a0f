package dev.pando.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Codec;
import dev.pando.CommandRejectedException;
import dev.pando.StateMachine;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** A service for tests, with the same behaviour on the heap and on RocksDB. */
final class Bank {
    record Deposit(String account, long amount) implements Command<Receipt> {
        Deposit {
            if (amount <= 0) {
                throw new IllegalArgumentException("The amount must be positive.");
            }
        }

        public boolean isLarge() {
            return amount > 1_000;
        }
    }

    record Withdraw(String account, long amount) implements Command<Receipt> {}

    /** Empties the account named "timed" after a delay. */
    record ClearAfter(Duration delay) implements Command<Void> {}

    record Balance(String account) implements Query<Optional<Long>> {}

    record Cover(String account, long amount) implements Query<Boolean> {}

    record Receipt(long balance) {}

    static final class Overdrawn extends RuntimeException {
        private static final long serialVersionUID = 1;

        final String account;
        final long missing;

        Overdrawn(long balance, long amount, String account) {
            super(account + " has only " + balance + ".");
            this.account = account;
            this.missing = amount - balance;
        }
    }

    static final Service SERVICE = Service.named("bank")
            .command("deposit", Deposit.class)
            .command("withdraw", Withdraw.class)
            .command("clear-after", ClearAfter.class)
            .query("balance", Balance.class)
            .query("cover", Cover.class)
            .error("overdrawn", Overdrawn.class);

    private static final String DEADLINE = "#deadline";

    private final Map<String, Long> numbers = new TreeMap<>();

    enum Place {
        HEAP,
        ROCKSDB;

        Handlers<?, ?> handlers() {
            return handlers(SERVICE);
        }

        Handlers<?, ?> handlers(Service service) {
            if (this == HEAP) {
                return implement(
                        service.onHeap(Bank::new),
                        (bank, key) -> Optional.ofNullable(bank.numbers.get(key)),
                        (bank, key, value) -> bank.numbers.put(key, value));
            }
            return implement(
                    service.onStore(RocksStore::new),
                    (reader, key) ->
                            Optional.ofNullable(reader.get(key.getBytes(UTF_8))).map(Codec.longs()::decode),
                    (batch, key, value) ->
                            batch.put(key.getBytes(UTF_8), Codec.longs().encode(value)));
        }
    }

    private interface Setter<W> {
        void set(W state, String key, long value);
    }

    private static <W extends V, V> Handlers<W, V> implement(
            Handlers<W, V> none, BiFunction<V, String, Optional<Long>> getter, Setter<W> setter) {
        return none.onCommand(Deposit.class, (state, deposit) -> {
                    long balance = getter.apply(state, deposit.account()).orElse(0L) + deposit.amount();
                    setter.set(state, deposit.account(), balance);
                    return new Receipt(balance);
                })
                .onCommand(Withdraw.class, (state, withdraw) -> {
                    long rest = rest(getter.apply(state, withdraw.account()), withdraw.account(), withdraw.amount());
                    setter.set(state, withdraw.account(), rest);
                    return new Receipt(rest);
                })
                .onVoidCommand(
                        ClearAfter.class,
                        (state, clear, context) -> setter.set(
                                state,
                                DEADLINE,
                                context.timeMs() + clear.delay().toMillis()))
                .onQuery(Balance.class, (state, balance) -> getter.apply(state, balance.account()))
                .onQuery(
                        Cover.class,
                        (state, cover) ->
                                rest(getter.apply(state, cover.account()), cover.account(), cover.amount()) >= 0)
                .onDeadline(
                        state -> getter.apply(state, DEADLINE).orElse(StateMachine.NO_DEADLINE), (state, context) -> {
                            setter.set(state, "timed", 0);
                            setter.set(state, DEADLINE, StateMachine.NO_DEADLINE);
                        });
    }

    private static long rest(Optional<Long> stored, String account, long amount) {
        long balance = stored.orElseThrow(() -> new CommandRejectedException("There is no account " + account + "."));
        if (balance < amount) {
            throw new Overdrawn(balance, amount, account);
        }
        return balance - amount;
    }
}
