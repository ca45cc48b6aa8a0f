/** A member's metrics and events. */
@NullMarked
package dev.pando.runtime.metrics;

import org.jspecify.annotations.NullMarked;
