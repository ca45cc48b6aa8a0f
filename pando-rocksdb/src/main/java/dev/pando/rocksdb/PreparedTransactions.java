package dev.pando.rocksdb;

import java.nio.file.Path;
import java.util.Map;
import org.rocksdb.AbstractWalFilter;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WalProcessingOption;
import org.rocksdb.WriteBatch;

/**
 * Finds the prepared transactions of an imported {@code TransactionDB}. Only the write-ahead log says that a
 * transaction is undecided, and a plain RocksDB skips the log files that precede the last flush. Depending on the write
 * policy, it would then lose the transaction, or show its writes as committed.
 */
final class PreparedTransactions extends AbstractWalFilter {
    /** More levels than a database uses, so that it opens without the application's tuning. */
    private static final int ANY_LEVELS = 64;

    private boolean hasFound;

    private PreparedTransactions() {}

    /** Reads all log files that a {@code TransactionDB} would read, and changes no file. */
    static boolean areIn(Path directory) throws RocksDBException {
        try (Options options = DefaultOptions.create();
                PreparedTransactions filter = new PreparedTransactions()) {
            options.setAllow2pc(true).setNumLevels(ANY_LEVELS).setWalFilter(filter);
            RocksDB.openReadOnly(options, directory.toString()).close();
            return filter.hasFound;
        }
    }

    @Override
    public LogRecordFoundResult logRecordFound(long logNumber, String file, WriteBatch batch, WriteBatch changed) {
        hasFound |= batch.hasBeginPrepare();
        return new LogRecordFoundResult(WalProcessingOption.IGNORE_CURRENT_RECORD, /* batchChanged= */ false);
    }

    @Override
    public void columnFamilyLogNumberMap(Map<Integer, Long> logNumbers, Map<String, Integer> ids) {}

    @Override
    public String name() {
        return "PreparedTransactions";
    }
}
