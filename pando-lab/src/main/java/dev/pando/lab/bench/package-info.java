/**
 * {@code pando bench}: throughput and latency benchmarks.
 *
 * <p>A {@link dev.pando.lab.bench.LoadGenerator} starts operations at a fixed concurrency or rate and reports the
 * results of each {@link dev.pando.lab.bench.Interval}. Its target is a
 * {@link dev.pando.lab.bench.LoadedCluster}, whose members run in this process or in one process each. Each
 * benchmark command sets up a generator and a cluster.
 */
@NullMarked
package dev.pando.lab.bench;

import org.jspecify.annotations.NullMarked;
