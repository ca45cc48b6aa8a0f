/** The interfaces, settings and resources that a node shares with its components. */
@NullMarked
package dev.pando.runtime.context;

import org.jspecify.annotations.NullMarked;
