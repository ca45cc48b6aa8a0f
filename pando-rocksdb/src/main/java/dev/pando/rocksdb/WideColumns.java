package dev.pando.rocksdb;

import java.nio.ByteBuffer;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;
import org.rocksdb.TableProperties;

/**
 * Finds wide columns in an imported database. RocksDB's Java API reads only a key's default column, and no option or
 * property records the others. However, a table with wide columns stores more bytes of values than a scan returns.
 */
final class WideColumns {
    private WideColumns() {}

    static boolean areIn(RocksDB db) throws RocksDBException {
        db.disableFileDeletions();
        try {
            if (db.getLiveFiles(/* flushMemtable= */ false).files.stream().anyMatch(name -> name.endsWith(".blob"))) {
                return false; // a table with references to blobs cannot be scanned by itself
            }
            for (LiveFileMetaData table : db.getLiveFilesMetaData()) {
                if (hasUnreadableBytes(table.path() + table.fileName())) {
                    return true;
                }
            }
            return false;
        } finally {
            db.enableFileDeletions();
        }
    }

    private static boolean hasUnreadableBytes(String table) throws RocksDBException {
        try (Options options = DefaultOptions.create();
                ReadOptions uncached = new ReadOptions().setFillCache(false);
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(table);
            TableProperties stored = reader.getTableProperties();
            long values = 0;
            long valueBytes = 0;
            try (SstFileReaderIterator scan = reader.newIterator(uncached)) {
                ByteBuffer none = ByteBuffer.allocateDirect(0);
                for (scan.seekToFirst(); scan.isValid(); scan.next()) {
                    values++;
                    valueBytes += scan.value(none); // returns the length
                }
                scan.status();
            }
            // A scan also omits overwritten values and the bounds of deleted ranges.
            boolean isWholeTable =
                    values == stored.getNumEntries() - stored.getNumDeletions() && stored.getNumRangeDeletions() == 0;
            return isWholeTable && valueBytes < stored.getRawValueSize();
        }
    }
}
