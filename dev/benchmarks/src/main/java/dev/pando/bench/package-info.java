/** Benchmarks of individual components, without disk I/O where possible. */
@NullMarked
package dev.pando.bench;

import org.jspecify.annotations.NullMarked;
