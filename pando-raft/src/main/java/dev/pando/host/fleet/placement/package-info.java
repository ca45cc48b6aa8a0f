/** Decides where replicas and leaders go. Pure and deterministic: no I/O, time or hash order. */
@NullMarked
package dev.pando.host.fleet.placement;

import org.jspecify.annotations.NullMarked;
