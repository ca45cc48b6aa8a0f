/** The requests that clients, hosts and the controller send to the hosts of a fleet. */
@NullMarked
package dev.pando.host.fleet.protocol;

import org.jspecify.annotations.NullMarked;
