/** Detects the rare situations that simulation runs must reach to give meaningful coverage. */
@NullMarked
package dev.pando.testkit.situation;

import org.jspecify.annotations.NullMarked;
