/**
 * Tests an application's state machine. {@link MachineLoad} runs it on the members of a simulated cluster and compares
 * their results. {@link Audit} then replays the committed log on further instances, to find what the members did not
 * show and to explain what they did. {@link ReleaseComparison} applies the log to the next release too.
 * Everything runs on the caller's thread.
 */
@NullMarked
package dev.pando.testkit.machine;

import org.jspecify.annotations.NullMarked;
