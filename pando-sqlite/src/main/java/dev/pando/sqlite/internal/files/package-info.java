/** A database's files and checkpoints, and the table in which a service keeps its own records. */
@NullMarked
package dev.pando.sqlite.internal.files;

import org.jspecify.annotations.NullMarked;
