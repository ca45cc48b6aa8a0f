package dev.pando.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.MachineContext;
import dev.pando.MachineType;
import dev.pando.QueryType;
import dev.pando.rocksdb.RocksBatch;
import dev.pando.rocksdb.RocksReader;
import dev.pando.rocksdb.RocksStateMachine;
import java.nio.ByteBuffer;
import java.util.Map;

/**
 * Accounts and their history in RocksDB.
 *
 * <ul>
 *   <li>Commands: {@code deposit ann 100} and {@code transfer ann bob 30}. Both return Ann's new balance.
 *   <li>Queries: {@code balance ann}, {@code history ann} (the last ten changes, newest first) and {@code total}.
 * </ul>
 */
public final class Ledger extends RocksStateMachine<String, Long, String, String> {
    public static final MachineType<String, Long> TYPE = new MachineType<>("ledger", Codec.strings(), Codec.longs());
    public static final QueryType<String, String> QUERIES = new QueryType<>(Codec.strings(), Codec.strings());

    /** The column family of changes, by account and log index. The default family holds the balances. */
    private static final String HISTORY = "history";

    public Ledger(MachineContext context) {
        super(context, QUERIES, HISTORY);
    }

    @Override
    protected Long apply(CommandContext context, String command, RocksBatch batch) {
        String[] words = command.split(" ", -1);
        if (command.matches("deposit \\w+ \\d{1,9}")) {
            return add(batch, context.index(), words[1], Long.parseLong(words[2]));
        }
        if (command.matches("transfer \\w+ \\w+ \\d{1,9}") && !words[1].equals(words[2])) {
            long amount = Long.parseLong(words[3]);
            add(batch, context.index(), words[2], amount); // undone if the next line rejects the command
            return add(batch, context.index(), words[1], -amount);
        }
        throw new CommandRejectedException("Expected 'deposit ACCOUNT AMOUNT' or 'transfer ACCOUNT OTHER AMOUNT'.");
    }

    private static long add(RocksBatch batch, long index, String account, long amount) {
        long balance = balance(batch, account) + amount;
        if (balance < 0) {
            throw new CommandRejectedException(account + " has insufficient funds.");
        }
        batch.put(account.getBytes(UTF_8), Codec.longs().encode(balance));
        batch.family(HISTORY).put(historyKey(account, index), Codec.longs().encode(amount));
        return balance;
    }

    @Override
    protected String read(String query, RocksReader reader) {
        String account = query.substring(query.indexOf(' ') + 1);
        if (query.startsWith("balance ")) {
            return Long.toString(balance(reader, account));
        }
        if (query.startsWith("history ")) {
            return reader.family(HISTORY)
                    .scanDescending(historyKey(account, 0), historyKey(account, Long.MAX_VALUE))
                    .limit(10)
                    .map(Ledger::amount)
                    .toList()
                    .toString();
        }
        if (query.equals("total")) {
            // The scan delays no command, and never sees half a transfer.
            return Long.toString(
                    reader.scan(null, null).mapToLong(Ledger::amount).sum());
        }
        throw new IllegalArgumentException("Expected 'balance ACCOUNT', 'history ACCOUNT' or 'total'.");
    }

    private static long balance(RocksReader reader, String account) {
        byte[] value = reader.get(account.getBytes(UTF_8));
        return value == null ? 0 : Codec.longs().decode(value);
    }

    private static long amount(Map.Entry<byte[], byte[]> entry) {
        return Codec.longs().decode(entry.getValue());
    }

    /** The index is big-endian, so an account's changes sort in log order. */
    private static byte[] historyKey(String account, long index) {
        byte[] prefix = (account + "/").getBytes(UTF_8);
        return ByteBuffer.allocate(prefix.length + Long.BYTES)
                .put(prefix)
                .putLong(index)
                .array();
    }
}
