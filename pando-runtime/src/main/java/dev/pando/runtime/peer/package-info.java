/** Connections between members. */
@NullMarked
package dev.pando.runtime.peer;

import org.jspecify.annotations.NullMarked;
