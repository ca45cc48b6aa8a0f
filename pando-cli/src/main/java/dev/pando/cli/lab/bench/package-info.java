/**
 * {@code pando bench}: loads a cluster, and says how it bears that.
 *
 * <p>{@link dev.pando.cli.bench.Generator} begins operations, so many at a time or so many a second, and is asked for what came of
 * them since it was last asked ({@link dev.pando.cli.bench.Interval}). What is loaded is a {@link dev.pando.cli.bench.LoadedCluster}: members in
 * this process, or each in one of its own. Commands put the two together.
 */
@NullMarked
package dev.pando.cli.lab.bench;

import org.jspecify.annotations.NullMarked;
