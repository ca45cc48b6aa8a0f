/** Detects corruption and repairs it from peers. */
@NullMarked
package dev.pando.runtime.repair;

import org.jspecify.annotations.NullMarked;
