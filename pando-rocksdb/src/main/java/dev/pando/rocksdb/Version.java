package dev.pando.rocksdb;

import org.rocksdb.Snapshot;

/**
 * A pinned state of a database.
 *
 * @param number the number of writes to the database that the state includes
 */
record Version(Snapshot snapshot, long number) {}
