package dev.pando.storage.wal.format;

/**
 * What it takes to read or write a segment's frames: their format, and the seed of their checksums. The seed ensures
 * that bytes from another group, file or earlier write never verify.
 *
 * @param group the group that the log belongs to
 * @param salt generated randomly for each segment. It is never sent to peers or clients, so no payload can imitate a
 *     frame
 * @param format the segment's format
 */
public record SegmentKey(long group, long salt, SegmentFormat format) {
    public EntryEncoding encoding() {
        return format.encoding();
    }
}
