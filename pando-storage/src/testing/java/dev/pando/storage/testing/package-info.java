/** Test support for this and other modules: an in-memory disk with fault injection, and contract tests for stores. */
@NullMarked
package dev.pando.storage.testing;

import org.jspecify.annotations.NullMarked;
