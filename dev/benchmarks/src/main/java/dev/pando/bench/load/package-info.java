/** Generates the load of the benchmarks, and summarizes their rounds. */
@NullMarked
package dev.pando.bench.load;

import org.jspecify.annotations.NullMarked;
