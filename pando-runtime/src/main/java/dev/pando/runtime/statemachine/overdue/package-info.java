/** Ends the handlers of transactional services that time out, and abandons those that do not return. */
@NullMarked
package dev.pando.runtime.statemachine.overdue;

import org.jspecify.annotations.NullMarked;
