/** The simulated clients, and the applications and state machines that consume the log. */
@NullMarked
package dev.pando.testkit.workload;

import org.jspecify.annotations.NullMarked;
