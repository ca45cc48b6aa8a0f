/** Notifies the callers that wait for an entry to be applied, and delivers their results. */
@NullMarked
package dev.pando.runtime.statemachine.result;

import org.jspecify.annotations.NullMarked;
