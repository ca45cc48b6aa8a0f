package dev.pando.storage.wal.format;

/**
 * The seed of a segment's frame checksums, so that bytes from another group, file or earlier write never verify.
 *
 * @param group the group that the log belongs to
 * @param salt generated randomly for each segment. It is never sent to peers or clients, so no payload can imitate a
 *     frame
 */
public record SegmentKey(long group, long salt) {}
