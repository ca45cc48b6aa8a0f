/** The compatibility gate: runs every check of the current build against every released build. */
@NullMarked
package dev.pando.compatibility;

import org.jspecify.annotations.NullMarked;
