/** The client's connection to one member, with failover. */
@NullMarked
package dev.pando.client.connection;

import org.jspecify.annotations.NullMarked;
