/** The bytes below a service's tables: the encoding of keys and changes, and sorted rows on the heap. */
@NullMarked
package dev.pando.service.tables;

import org.jspecify.annotations.NullMarked;
