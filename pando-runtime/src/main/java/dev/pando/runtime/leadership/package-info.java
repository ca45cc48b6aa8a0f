/** Leadership transfer: on request, at shutdown, to a voter with a higher priority, or away from a stalled disk. */
@NullMarked
package dev.pando.runtime.leadership;

import org.jspecify.annotations.NullMarked;
