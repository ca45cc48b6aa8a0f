/** Validates and represents the arguments that the application passes to the API. */
@NullMarked
package dev.pando.internal.argument;

import org.jspecify.annotations.NullMarked;
