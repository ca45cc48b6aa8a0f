/** The recorded writes of a transactional handler, and their encoding in the log. */
@NullMarked
package dev.pando.sqlite.internal.changes;

import org.jspecify.annotations.NullMarked;
