package dev.pando.rocksdb;

import org.rocksdb.AbstractComparator;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.BuiltinComparator;
import org.rocksdb.Cache;
import org.rocksdb.CompressionType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.WALRecoveryMode;

/**
 * The RocksDB options that Pando sets. {@link OpenDatabase} starts with {@link #create}, lets the application tune the
 * result, and then calls {@link #enforce} for the settings that the application must not change.
 */
final class DefaultOptions {
    static {
        NativeLibrary.require();
    }

    /** Holds the data, index and filter blocks of all databases in the process. */
    private static final Cache CACHE = new LRUCache(Long.getLong("pando.rocksdb.cacheBytes", 128L << 20));

    private static final int FILTER_BITS_PER_KEY = 10;
    private static final BloomFilter FILTER = new BloomFilter(FILTER_BITS_PER_KEY);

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
                .setAvoidFlushDuringShutdown(true)
                // By default, a checkpoint is due before this much is written, so usually only checkpoints flush.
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

    /** Leaves all flushes to {@link Flusher}, and overrides how the database is opened and written. */
    static void enforce(Options options) {
        // RocksDB flushes a full write buffer by itself, so the buffer gets a size that it never reaches.
        long unreachableBytes = Integer.MAX_VALUE;
        // The memtable's Bloom filter is a fraction of the buffer, and must keep the size that the tuning gave it.
        double bloomBytes = options.memtablePrefixBloomSizeRatio() * options.writeBufferSize();
        options.setWriteBufferSize(unreachableBytes)
                .setMemtablePrefixBloomSizeRatio(bloomBytes / unreachableBytes)
                .setDbWriteBufferSize(0)
                .setMinWriteBufferNumberToMerge(1)
                .setMemtableMaxRangeDeletions(0)
                .setMaxTotalWalSize(0)
                .setInplaceUpdateSupport(false)
                .setMinTombstonesForRangeConversion(0)
                .setUnorderedWrite(false)
                .setTwoWriteQueues(false)
                .setAllow2pc(false)
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setErrorIfExists(false)
                .setOpenFilesAsync(false)
                // Only an imported database has a write-ahead log. The default mode drops all after a corrupt record.
                .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
                .setAvoidFlushDuringRecovery(false);
    }
}
