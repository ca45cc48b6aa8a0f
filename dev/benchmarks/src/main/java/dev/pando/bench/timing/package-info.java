/** Times operations on a cluster whose members run in one process. See {@code dev/benchmarks/timing}. */
@NullMarked
package dev.pando.bench.timing;

import org.jspecify.annotations.NullMarked;
