/** The sorted, packed storage in which the map and the locks keep their keys and values. */
@NullMarked
package dev.pando.recipes.table;

import org.jspecify.annotations.NullMarked;
