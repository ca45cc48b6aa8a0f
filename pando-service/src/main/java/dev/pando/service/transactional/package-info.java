/** The state machine of a service whose handlers run only on the leader, which logs their effects. Internal. */
@NullMarked
package dev.pando.service.transactional;

import org.jspecify.annotations.NullMarked;
