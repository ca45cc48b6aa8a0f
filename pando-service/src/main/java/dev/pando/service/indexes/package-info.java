/** Computes the entries of indexes, and checks the stored ones against this release's functions. Internal. */
@NullMarked
package dev.pando.service.indexes;

import org.jspecify.annotations.NullMarked;
