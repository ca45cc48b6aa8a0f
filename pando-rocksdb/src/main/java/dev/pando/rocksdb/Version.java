package dev.pando.rocksdb;

import org.rocksdb.Snapshot;

/**
 * A state of a database that stays readable during later writes, from {@link OpenDatabase#pin} until {@link
 * Database#unpin}.
 *
 * @param snapshot RocksDB's snapshot, which is unrelated to a Raft snapshot
 * @param number how many write batches the state includes, counted since the database was opened
 */
record Version(Snapshot snapshot, long number) {}
