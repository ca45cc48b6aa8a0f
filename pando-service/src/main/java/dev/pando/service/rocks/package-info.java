/**
 * Keeps a service's state or its tables in RocksDB. Only this package and {@code RocksStore} need that library.
 * Internal.
 */
@NullMarked
package dev.pando.service.rocks;

import org.jspecify.annotations.NullMarked;
