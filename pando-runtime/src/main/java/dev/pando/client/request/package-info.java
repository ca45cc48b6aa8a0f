/** The client's status requests, state machine queries and admin operations, and their retries. */
@NullMarked
package dev.pando.client.request;

import org.jspecify.annotations.NullMarked;
