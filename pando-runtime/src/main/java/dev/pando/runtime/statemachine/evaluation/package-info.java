/** Runs the handlers of transactional services on the leader, before their effects enter the log. */
@NullMarked
package dev.pando.runtime.statemachine.evaluation;

import org.jspecify.annotations.NullMarked;
