/** Starts, restores and stops a member. */
@NullMarked
package dev.pando.runtime.bootstrap;

import org.jspecify.annotations.NullMarked;
