/** Finds a transactional service's migrations in a folder on the class path. */
@NullMarked
package dev.pando.sqlite.internal.transactional.folder;

import org.jspecify.annotations.NullMarked;
