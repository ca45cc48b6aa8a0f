/** Generates the plan of a run from its seed: the cluster, its clients, and each fault with its time. */
@NullMarked
package dev.pando.testkit.plan;

import org.jspecify.annotations.NullMarked;
