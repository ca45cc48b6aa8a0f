/**
 * Programs that run in a child process with the jar of one build on the class path. They are compiled against the
 * current build, so they may use only API that exists in each release that runs them.
 */
@NullMarked
package dev.pando.compatibility.programs;

import org.jspecify.annotations.NullMarked;
