/** Measures members in separate processes that hold a map with millions of keys. */
@NullMarked
package dev.pando.bench.map;

import org.jspecify.annotations.NullMarked;
