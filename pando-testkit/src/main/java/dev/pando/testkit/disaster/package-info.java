/**
 * Simulates the operator of a fleet, who loses hosts, handles disks and runs commands, and checks what clients then
 * read. Everything runs on the simulator's one thread.
 */
@NullMarked
package dev.pando.testkit.disaster;

import org.jspecify.annotations.NullMarked;
