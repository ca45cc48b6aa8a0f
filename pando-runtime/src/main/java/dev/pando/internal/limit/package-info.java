/** Limits on memory and concurrency. */
@NullMarked
package dev.pando.internal.limit;

import org.jspecify.annotations.NullMarked;
