/** The simulated environment: machines with clocks and disks, the network between them, and virtual time. */
@NullMarked
package dev.pando.testkit.world;

import org.jspecify.annotations.NullMarked;
