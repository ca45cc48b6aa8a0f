package dev.pando.rocksdb;

import org.rocksdb.AbstractComparator;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.BuiltinComparator;
import org.rocksdb.Cache;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;

/** RocksDB's options before and after the application's tuning. */
final class DefaultOptions {
    static {
        RocksDB.loadLibrary();
    }

    /** Holds the data, index and filter blocks of all databases in the process. */
    private static final Cache CACHE = new LRUCache(Long.getLong("pando.rocksdb.cacheBytes", 128L << 20));

    private static final BloomFilter FILTER = new BloomFilter(10);

    private DefaultOptions() {}

    /** Rejects a comparator when it is set, because RocksDB's options cannot report one. */
    private static final class BytewiseOptions extends Options {
        @Override
        public Options setComparator(BuiltinComparator comparator) {
            if (comparator != BuiltinComparator.BYTEWISE_COMPARATOR) {
                throw otherOrder();
            }
            return this;
        }

        @Override
        public Options setComparator(AbstractComparator comparator) {
            throw otherOrder();
        }

        private static IllegalArgumentException otherOrder() {
            return new IllegalArgumentException(
                    "A comparator would break the bounds of scans. Encode keys so that they sort as unsigned bytes.");
        }
    }

    static Options create() {
        return new BytewiseOptions()
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setAvoidFlushDuringShutdown(true)
                // More than the log between two checkpoints by default, so that their flushes are the only ones.
                .setWriteBufferSize(128 << 20)
                .setMaxWriteBufferNumber(3)
                .setArenaBlockSize(64 << 10)
                .setAllowConcurrentMemtableWrite(false)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                // One large fsync would delay those of the Raft log.
                .setBytesPerSync(1 << 20)
                .setAllowFAllocate(false)
                // Each checkpoint copies the manifest.
                .setMaxManifestFileSize(4 << 20)
                .setMaxOpenFiles(1024)
                .setMaxFileOpeningThreads(1)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(1 << 20)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                .setTableFormatConfig(new BlockBasedTableConfig()
                        .setBlockCache(CACHE)
                        .setBlockSize(16 << 10)
                        .setFilterPolicy(FILTER)
                        .setCacheIndexAndFilterBlocks(true)
                        .setIndexType(IndexType.kTwoLevelIndexSearch)
                        .setPartitionFilters(true));
    }

    /** Rejects unsafe tuning, and leaves all flushes to {@link Flusher}. */
    static void enforce(Options options) {
        if (!options.dbPaths().isEmpty() || !options.cfPaths().isEmpty()) {
            throw new IllegalArgumentException(
                    "Checkpoints need all files in the state machine's directory. Do not call setDbPaths() or setCfPaths().");
        }
        if (options.writeBufferManager() != null) {
            throw new IllegalArgumentException("A write buffer manager would flush during checkpoints."
                    + " Set the system property " + MemtableBudget.PROPERTY + " instead.");
        }
        if (options.compactionStyle() == CompactionStyle.FIFO) {
            throw new IllegalArgumentException("FIFO compaction would delete different keys on each member."
                    + " Delete keys in commands or in onDeadline() instead.");
        }
        long unreachableBytes = Integer.MAX_VALUE;
        double bloomBytes = options.memtablePrefixBloomSizeRatio() * options.writeBufferSize();
        options.setWriteBufferSize(unreachableBytes)
                .setMemtablePrefixBloomSizeRatio(bloomBytes / unreachableBytes)
                .setDbWriteBufferSize(0)
                .setMinWriteBufferNumberToMerge(1)
                .setInplaceUpdateSupport(false);
    }
}
