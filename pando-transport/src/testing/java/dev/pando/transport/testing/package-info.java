/** Test support for code that uses the transport: a deterministic in-memory network. */
@NullMarked
package dev.pando.transport.testing;

import org.jspecify.annotations.NullMarked;
