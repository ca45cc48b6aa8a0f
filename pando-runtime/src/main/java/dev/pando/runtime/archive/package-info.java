/** The member's side of continuous backup: it serves the archiver, keeps the log for it, and reports its lag. */
@NullMarked
package dev.pando.runtime.archive;

import org.jspecify.annotations.NullMarked;
