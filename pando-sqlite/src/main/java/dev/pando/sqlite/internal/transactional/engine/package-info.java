/** Classifies the statements of a transactional service, and runs a write in the same way on every member. */
@NullMarked
package dev.pando.sqlite.internal.transactional.engine;

import org.jspecify.annotations.NullMarked;
