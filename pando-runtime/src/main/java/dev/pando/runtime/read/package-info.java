/** ReadIndex reads, lease reads and queries. */
@NullMarked
package dev.pando.runtime.read;

import org.jspecify.annotations.NullMarked;
