/** Manages the members of a run: their lifecycle, and which faults the cluster can survive. */
@NullMarked
package dev.pando.testkit.cluster;

import org.jspecify.annotations.NullMarked;
