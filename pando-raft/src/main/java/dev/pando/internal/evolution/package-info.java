/** What keeps results the same across releases: versions, random numbers and the rules for comparing results. */
@NullMarked
package dev.pando.internal.evolution;

import org.jspecify.annotations.NullMarked;
