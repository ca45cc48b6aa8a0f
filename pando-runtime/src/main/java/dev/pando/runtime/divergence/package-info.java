/**
 * Detects diverging state machines. Each instance keeps a rolling checksum of its command results, members send each
 * other recent values of it, and each member compares those with its own. A difference raises an alarm, which
 * stands until an operator settles it. Each member also stores its checksums, so that a replay cannot change a result.
 */
@NullMarked
package dev.pando.runtime.divergence;

import org.jspecify.annotations.NullMarked;
