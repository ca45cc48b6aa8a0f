package dev.pando.storage.wal.format;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.feature.FeatureLevel;
import org.jspecify.annotations.Nullable;

/** The format of a log segment, oldest first. The formats differ only in how frames store their entries. */
public enum SegmentFormat {
    /** Format 1, which stores whole records. */
    PLAIN(1, ProtocolLevel.LOWEST),
    /** Format 2, which stores each record's header as its difference from the previous one. */
    PACKED(2, FeatureLevel.PACKED_SEGMENTS);

    /** The number of the newest format. */
    public static final int HIGHEST = 2;

    private static final int MAGIC_OF_ZERO = 0x50464d30; // "PFM0"

    private final int number;
    private final int level;

    SegmentFormat(int number, int level) {
        this.number = number;
        this.level = level;
    }

    /** Returns the value of the segment header's format field. */
    public int number() {
        return number;
    }

    /** Returns the lowest protocol level at which every member can read this format. */
    public int level() {
        return level;
    }

    /** Returns the first four bytes of each frame. */
    public int frameMagic() {
        return MAGIC_OF_ZERO + number;
    }

    public EntryEncoding encoding() {
        return switch (this) {
            case PLAIN -> PlainEncoding.INSTANCE;
            case PACKED -> PackedEncoding.INSTANCE;
        };
    }

    /** Returns the format with this number; null if this version does not support it. */
    static @Nullable SegmentFormat ofNumber(int number) {
        for (SegmentFormat format : values()) {
            if (format.number == number) {
                return format;
            }
        }
        return null;
    }

    /** Returns the newest format that a protocol level allows. */
    public static SegmentFormat atLevel(int level) {
        return level >= PACKED.level ? PACKED : PLAIN;
    }

    /** Returns the newest format that a snapshot allows. Its configuration is committed. */
    public static SegmentFormat allowedBy(SnapshotPoint point) {
        return atLevel(point.configuration().configuration().level());
    }

    public SegmentFormat orNewer(SegmentFormat other) {
        return other.number > number ? other : this;
    }
}
