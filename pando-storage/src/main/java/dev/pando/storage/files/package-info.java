/** Reads, writes and checks the small files and directories that members and hosts keep on a disk. */
@NullMarked
package dev.pando.storage.files;

import org.jspecify.annotations.NullMarked;
