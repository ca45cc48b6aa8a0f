/** Joining, leaving and reconfiguration. */
@NullMarked
package dev.pando.runtime.membership;

import org.jspecify.annotations.NullMarked;
