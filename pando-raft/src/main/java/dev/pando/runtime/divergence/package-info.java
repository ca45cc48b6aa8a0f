/**
 * Detects diverging state machines. Each instance keeps a rolling checksum of its command results, members send each
 * other recent values of it, and each member compares those with its own.
 */
@NullMarked
package dev.pando.runtime.divergence;

import org.jspecify.annotations.NullMarked;
