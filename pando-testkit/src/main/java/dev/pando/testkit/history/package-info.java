/** Records what each member of a run has logged, made durable and committed, as observed from outside. */
@NullMarked
package dev.pando.testkit.history;

import org.jspecify.annotations.NullMarked;
