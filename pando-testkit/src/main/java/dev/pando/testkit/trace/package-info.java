/** Records the events of a run and renders them as text or as a space-time diagram. */
@NullMarked
package dev.pando.testkit.trace;

import org.jspecify.annotations.NullMarked;
