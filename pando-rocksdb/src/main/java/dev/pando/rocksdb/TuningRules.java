package dev.pando.rocksdb;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ChecksumType;
import org.rocksdb.CompactionStyle;
import org.rocksdb.Env;
import org.rocksdb.Options;

/**
 * An application may tune RocksDB's options. {@link OpenDatabase} then calls this class to reject options that would
 * make members differ, break checkpoints, or hide corruption. {@link DefaultOptions} rejects comparators.
 */
final class TuningRules {
    private TuningRules() {}

    static void check(Options options) {
        rejectIf(!options.isOwningHandle(), "The tuning has closed its options.", "Leave that to Pando.");
        checkResults(options);
        checkCheckpoints(options);
        checkIntegrity(options);
    }

    private static void checkResults(Options options) {
        rejectIf(
                options.compactionStyle() == CompactionStyle.FIFO,
                "FIFO compaction would delete different keys on each member.",
                "Delete keys in commands or in onDeadline() instead.");
        rejectIf(
                options.compactionFilter() != null || options.compactionFilterFactory() != null,
                "A compaction filter would change different keys on each member.",
                "Delete keys in commands or in onDeadline() instead.");
        rejectIf(
                options.compactionStyle() == CompactionStyle.NONE,
                "Without compaction, RocksDB would stop all writes permanently.",
                "Use level or universal compaction.");
        rejectIf(
                !options.tableFactoryName().equals("BlockBasedTable"),
                "Only block-based tables support all scans and have checksums.",
                "Pass a BlockBasedTableConfig to setTableFormatConfig().");
        rejectIf(
                !options.memTableFactoryName().equals("SkipListFactory"),
                "A scan of a hash or vector memtable would copy all its keys.",
                "Do not call setMemTableConfig().");
        rejectIf(
                options.rowCache() != null,
                "RocksDB cannot delete ranges with a row cache.",
                "Enlarge the block cache instead of calling setRowCache().");
        rejectIf(
                options.recycleLogFileNum() != 0,
                "RocksDB cannot recycle log files, because its write-ahead log is off.",
                "Do not call setRecycleLogFileNum().");
        rejectIf(
                options.persistStatsToDisk(),
                "Stored statistics would add different keys on each member.",
                "Do not call setPersistStatsToDisk().");
    }

    private static void checkCheckpoints(Options options) {
        rejectIf(
                !options.dbPaths().isEmpty() || !options.cfPaths().isEmpty(),
                "Checkpoints need all files in the state machine's directory.",
                "Do not call setDbPaths() or setCfPaths().");
        rejectIf(
                !options.walDir().isEmpty() || options.walFilter() != null,
                "RocksDB would replay a foreign write-ahead log, or skip that of an imported database.",
                "Do not call setWalDir() or setWalFilter().");
        rejectIf(
                !options.getEnv().equals(Env.getDefault()),
                "Checkpoints need the default file system.",
                "Do not call setEnv().");
        rejectIf(
                options.writeBufferManager() != null,
                "A write buffer manager would flush during checkpoints.",
                "Set the system property " + MemtableBudget.PROPERTY + " instead.");
        rejectIf(
                options.experimentalMempurgeThreshold() > 0,
                "Checkpoints need each flush to write a file.",
                "Do not call setExperimentalMempurgeThreshold().");
    }

    private static void checkIntegrity(Options options) {
        rejectIf(
                options.tableFormatConfig() instanceof BlockBasedTableConfig table
                        && table.checksumType() == ChecksumType.kNoChecksum,
                "Without checksums, corruption would spread to other members.",
                "Pass another type to setChecksumType().");
        rejectIf(
                !options.paranoidChecks() || !options.forceConsistencyChecks(),
                "RocksDB would continue after it has found corruption.",
                "Do not turn off setParanoidChecks() or setForceConsistencyChecks().");
        rejectIf(
                options.bestEffortsRecovery(),
                "RocksDB would open an older state if a file is missing.",
                "Do not call setBestEffortsRecovery().");
    }

    private static void rejectIf(boolean isUnsafe, String problem, String remedy) {
        if (isUnsafe) {
            throw new IllegalArgumentException(problem + " " + remedy);
        }
    }
}
