/**
 * Continuous backup. An archive has one folder for each cluster, its {@link dev.pando.archive.History}. The
 * {@link dev.pando.archive.Archiver} adds bases and runs of entries to it, and the
 * {@link dev.pando.archive.ArchiveReader} joins them into an ordinary backup.
 */
@NullMarked
package dev.pando.archive;

import org.jspecify.annotations.NullMarked;
