/** Event loops, their threads and timers, and the helpers that run on them. */
@NullMarked
package dev.pando.internal.loop;

import org.jspecify.annotations.NullMarked;
