/** Streams committed entries, snapshots and backups from members. */
@NullMarked
package dev.pando.client.tail;

import org.jspecify.annotations.NullMarked;
