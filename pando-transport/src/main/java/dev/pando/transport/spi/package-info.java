/** Support for implementing a {@link dev.pando.transport.Transport} outside the library. */
@NullMarked
package dev.pando.transport.spi;

import org.jspecify.annotations.NullMarked;
