/** Drives the Raft core and routes packets to the components. */
@NullMarked
package dev.pando.runtime.node;

import org.jspecify.annotations.NullMarked;
