package dev.pando.http;

import dev.pando.AccessRole;
import dev.pando.service.Command;
import dev.pando.service.Handlers;
import dev.pando.service.Query;
import dev.pando.service.ReadTransaction;
import dev.pando.service.Service;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import dev.pando.service.Transaction;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A small service for the tests of its routes. Its handlers fail for the accounts "bug" and "number". */
public final class Bank {
    public record Deposit(String account, long amount) implements Command<Long> {
        public Deposit {
            if (amount < 1) {
                throw new IllegalArgumentException("The amount must be positive.");
            }
        }
    }

    public record Withdraw(String account, long amount) implements Command<Long> {}

    public record Close(String account) implements Command<Void> {}

    public record Balance(String account) implements Query<Long> {}

    public record Line(BigDecimal price, int count) {}

    public enum Colour {
        RED,
        GREEN
    }

    public record Echo(List<Line> lines, Optional<Instant> at, Colour colour) implements Query<Echo> {}

    public static final class Overdrawn extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public final long available;

        Overdrawn(long available) {
            super("The account has too little.");
            this.available = available;
        }
    }

    private static final Table<String, Long> BALANCES = Table.of("balances", String.class, Long.class);

    private Bank() {}

    public static Service named(String name) {
        return Service.named(name)
                .command("deposit", Deposit.class)
                .command("withdraw", Withdraw.class)
                .command("close", Close.class)
                .requireRole(AccessRole.ADMIN, Close.class)
                .query("balance", Balance.class)
                .query("echo", Echo.class)
                .error("overdrawn", Overdrawn.class);
    }

    public static Handlers<Transaction, ReadTransaction> handlersOf(Service service) {
        return service.transactional(Tables.onHeap(BALANCES))
                .onCommand(Deposit.class, (tx, deposit) -> add(tx, deposit.account(), deposit.amount()))
                .onCommand(Withdraw.class, (tx, withdraw) -> add(tx, withdraw.account(), -withdraw.amount()))
                .onVoidCommand(Close.class, (tx, close) -> tx.remove(BALANCES, close.account()))
                .onQuery(Balance.class, (tx, query) -> balanceOf(tx, query.account()))
                .onQuery(Echo.class, (tx, echo) -> echo);
    }

    private static long add(Transaction tx, String account, long amount) {
        long balance = balanceOf(tx, account);
        if (balance + amount < 0) {
            throw new Overdrawn(balance);
        }
        tx.put(BALANCES, account, balance + amount);
        return balance + amount;
    }

    private static long balanceOf(ReadTransaction tx, String account) {
        if (account.equals("number")) {
            return Long.parseLong(account);
        }
        int divisor = account.equals("bug") ? 0 : 1;
        return tx.get(BALANCES, account).orElse(0L) / divisor;
    }
}
