/**
 * Chooses the slow test classes for a change, from the sources and {@code .ci/areas}. The script {@code .ci/changed}
 * compiles this package alone, so its classes use only the JDK.
 */
@NullMarked
package dev.pando.testsupport.selection;

import org.jspecify.annotations.NullMarked;
