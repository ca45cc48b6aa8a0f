/**
 * The bytes below a service's tables: the encoding of keys, values and changes, and sorted rows on the heap. Internal.
 */
@NullMarked
package dev.pando.service.rows;

import org.jspecify.annotations.NullMarked;
