/** The state machines of services whose handlers run on every member, on the heap or on a store. Internal. */
@NullMarked
package dev.pando.service.replay;

import org.jspecify.annotations.NullMarked;
