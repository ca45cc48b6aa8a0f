/** Takes an append from its caller to a proposal, and the result back. */
@NullMarked
package dev.pando.runtime.append;

import org.jspecify.annotations.NullMarked;
