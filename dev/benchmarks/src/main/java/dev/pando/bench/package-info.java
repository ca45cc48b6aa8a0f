/** Benchmarks of the memory that idle clients and large backups need. */
@NullMarked
package dev.pando.bench;

import org.jspecify.annotations.NullMarked;
