/** Decides which requests a client may make, and what it may see of the responses. */
@NullMarked
package dev.pando.runtime.authorization;

import org.jspecify.annotations.NullMarked;
