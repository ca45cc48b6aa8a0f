/** Runs the scripts in {@code src/test/resources/scenarios}, where {@code README.txt} describes their syntax. */
@NullMarked
package dev.pando.core.scenario;

import org.jspecify.annotations.NullMarked;
