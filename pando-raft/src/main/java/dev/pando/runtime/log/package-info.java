/** Persists entries and delivers the committed ones. */
@NullMarked
package dev.pando.runtime.log;

import org.jspecify.annotations.NullMarked;
