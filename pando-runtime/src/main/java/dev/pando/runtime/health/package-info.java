/** The definition of a healthy member, and the decisions that depend on it. */
@NullMarked
package dev.pando.runtime.health;

import org.jspecify.annotations.NullMarked;
