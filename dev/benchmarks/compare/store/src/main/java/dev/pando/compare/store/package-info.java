/** A benchmark and a crash test of state machines in RocksDB, with one process per member. */
@NullMarked
package dev.pando.compare.store;

import org.jspecify.annotations.NullMarked;
