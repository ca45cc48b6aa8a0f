/** The records in a member's identity about other histories of its data: recoveries, and quarantines. */
@NullMarked
package dev.pando.storage.ancestry;

import org.jspecify.annotations.NullMarked;
