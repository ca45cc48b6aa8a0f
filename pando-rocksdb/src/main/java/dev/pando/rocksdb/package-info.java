/** State machines that keep their state in RocksDB. Start with {@link dev.pando.rocksdb.RocksStateMachine}. */
@NullMarked
package dev.pando.rocksdb;

import org.jspecify.annotations.NullMarked;
