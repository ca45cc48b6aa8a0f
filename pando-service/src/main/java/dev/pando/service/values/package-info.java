/** Inspects, checks and encodes the values of the application's own types. Internal. */
@NullMarked
package dev.pando.service.values;

import org.jspecify.annotations.NullMarked;
