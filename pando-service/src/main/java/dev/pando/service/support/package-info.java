/** Helpers for exceptions and futures that the other packages share. Internal. */
@NullMarked
package dev.pando.service.support;

import org.jspecify.annotations.NullMarked;
