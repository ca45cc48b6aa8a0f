/** Turns a goal and a survey into the next steps. Pure and deterministic. */
@NullMarked
package dev.pando.host.fleet.plan;

import org.jspecify.annotations.NullMarked;
