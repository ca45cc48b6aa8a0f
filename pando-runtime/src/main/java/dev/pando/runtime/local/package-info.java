/** The in-process implementations of the public API. */
@NullMarked
package dev.pando.runtime.local;

import org.jspecify.annotations.NullMarked;
