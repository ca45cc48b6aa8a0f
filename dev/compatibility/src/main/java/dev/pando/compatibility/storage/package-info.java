/** Data that a release writes and the current build must read in full. */
@NullMarked
package dev.pando.compatibility.storage;

import org.jspecify.annotations.NullMarked;
