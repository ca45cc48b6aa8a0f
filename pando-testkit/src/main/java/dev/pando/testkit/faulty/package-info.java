/**
 * An application with defects, the simulated operator who looks after its cluster, and the checks that neither changes
 * an acknowledged result. Everything runs on the simulation's thread.
 */
@NullMarked
package dev.pando.testkit.faulty;

import org.jspecify.annotations.NullMarked;
