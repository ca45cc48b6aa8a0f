/** Leadership transfer and its triggers. */
@NullMarked
package dev.pando.runtime.leadership;

import org.jspecify.annotations.NullMarked;
