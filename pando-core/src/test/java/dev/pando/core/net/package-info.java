/** A seeded, single-threaded network that tests the Raft core without the full simulator. */
@NullMarked
package dev.pando.core.net;

import org.jspecify.annotations.NullMarked;
