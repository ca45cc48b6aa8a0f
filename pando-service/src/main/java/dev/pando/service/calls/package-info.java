/** Carries commands and queries from a caller to a service's state machine, and their outcomes back. Internal. */
@NullMarked
package dev.pando.service.calls;

import org.jspecify.annotations.NullMarked;
