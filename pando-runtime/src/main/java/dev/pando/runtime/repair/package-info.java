/** Detects corruption in the stored log and snapshot, and repairs it from other members' copies. */
@NullMarked
package dev.pando.runtime.repair;

import org.jspecify.annotations.NullMarked;
