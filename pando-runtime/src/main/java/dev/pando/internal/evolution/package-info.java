/** What keeps results the same across releases: versions, random numbers and the comparison of results. */
@NullMarked
package dev.pando.internal.evolution;

import org.jspecify.annotations.NullMarked;
