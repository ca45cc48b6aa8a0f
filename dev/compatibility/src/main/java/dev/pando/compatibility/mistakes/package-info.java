/** Wrong {@code --map} settings, on data and clusters of a release that does not know its state machines. */
@NullMarked
package dev.pando.compatibility.mistakes;

import org.jspecify.annotations.NullMarked;
