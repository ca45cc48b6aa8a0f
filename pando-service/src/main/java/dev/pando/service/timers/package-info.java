/** Finds and runs the deadlines, scheduled commands and jobs that are due on the leader. Internal. */
@NullMarked
package dev.pando.service.timers;

import org.jspecify.annotations.NullMarked;
