/** A service's declared commands, queries and errors, and the outcomes of its handlers. Internal. */
@NullMarked
package dev.pando.service.declarations;

import org.jspecify.annotations.NullMarked;
