/** Runs a fleet's operations, on the host that leads its metadata group. All classes run on the fleet's loop. */
@NullMarked
package dev.pando.host.fleet.controller;

import org.jspecify.annotations.NullMarked;
