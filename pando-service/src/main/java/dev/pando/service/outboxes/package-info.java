/** Delivers the committed messages of outboxes on the leader. Internal. */
@NullMarked
package dev.pando.service.outboxes;

import org.jspecify.annotations.NullMarked;
