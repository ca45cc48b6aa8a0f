package dev.pando.jdbc.internal.wire;

import java.util.List;

/** Says what follows in the rows of a response. The position of a constant is its code on the wire. */
public enum RowMark {
    ROW,
    /** The response ends, and the result may have further rows. */
    PAUSE,
    END,
    /** Like {@link #END}, if the statement's limit on rows has ended the result. */
    END_AT_MAX_ROWS,
    /** An error follows, and ends the result. */
    ERROR;

    public static final List<RowMark> ALL = List.of(values());
}
