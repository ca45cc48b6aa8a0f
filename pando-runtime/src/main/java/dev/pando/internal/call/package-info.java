/** Calls between the application and Pando: waiting for a member or client, and tracking application code. */
@NullMarked
package dev.pando.internal.call;

import org.jspecify.annotations.NullMarked;
