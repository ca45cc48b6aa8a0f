/** What every component of a member needs from its node. */
@NullMarked
package dev.pando.runtime.context;

import org.jspecify.annotations.NullMarked;
