package dev.pando.recipes.table;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link PackedTree}: rows in ascending order, packed without gaps into one array. The array has the same
 * size in nearly all pages, and rows move within it, so a change leaves no garbage behind.
 *
 * <p>While a {@link TreeView} has yet to read the page, the page records how to undo each change. That takes much less
 * memory than a copy. The view's thread reads the page under its monitor, so every change of a leaf holds that monitor.
 */
final class Page {
    /** The size above which the tree moves rows out of a page. */
    static final int FULL_BYTES = 8_000;

    /** The usual size of the array. It also holds the row that makes the page overflow. */
    private static final int CAPACITY_BYTES = FULL_BYTES + 160;

    private static final int SPARE_SLOTS = 16;
    private static final int NO_HEADS = -1;

    /** A longer record would take about as much memory as a copy of the page. */
    private static final int MAX_UNDO_ROWS = 32;

    private byte[] bytes = new byte[0];

    /** Where each row starts, followed by where the last one ends. */
    private int[] starts = new int[1];

    /** As long as {@link #starts}; null until a row has an attachment. */
    private @Nullable Object @Nullable [] attachments;

    /**
     * As long as {@link #starts}: each key's {@linkplain Row#headAfter head}, with which a search skips most rows without
     * reading them. The first row has none, because its key in a branch may be far below the others.
     */
    private int[] heads = new int[1];

    /** The length of a prefix that all keys after the first share; {@link #NO_HEADS} until a search needs the heads. */
    private int prefixBytes = NO_HEADS;

    private int size;

    /** No view up to this number reads the page any more. */
    private volatile long lastFinishedView;

    /** The changes since the view after {@link #lastFinishedView}; null unless they are recorded. Guarded by this. */
    private @Nullable Undo undo;

    /**
     * A change that has replaced some rows at a slot with others.
     *
     * @param totalRows the size of this record and the earlier ones, in which each counts as at least one row
     */
    private record Undo(
            int slot,
            int addedRows,
            List<Row> removed,
            int totalRows,
            @Nullable Undo earlier) {
        static final Undo NOTHING = new Undo(0, 0, List.of(), 0, null);
    }

    /** @param latestView the number of the tree's latest view, which cannot have this page */
    Page(long latestView) {
        this.lastFinishedView = latestView;
    }

    /** Returns whether the page may be changed in place. Otherwise the tree must leave it to the views, and use a copy. */
    boolean prepareChange(long latestView) {
        if (lastFinishedView == latestView) {
            return true;
        }
        synchronized (this) {
            if (lastFinishedView != latestView - 1) {
                return false;
            }
            if (undo == null) {
                undo = Undo.NOTHING;
            }
            return undo.totalRows < MAX_UNDO_ROWS;
        }
    }

    private void recordChange(int from, int to, int addedRows) {
        if (undo != null) {
            Row[] removed = new Row[to - from];
            Arrays.setAll(removed, i -> row(from + i).copy());
            undo = new Undo(from, addedRows, List.of(removed), undo.totalRows + undoRowsFor(removed), undo);
        }
    }

    /** An attachment may be much larger than a copy of the page, so it fills the record. */
    private static int undoRowsFor(Row[] removed) {
        for (Row row : removed) {
            if (row.attachment() != null) {
                return MAX_UNDO_ROWS;
            }
        }
        return Math.max(1, removed.length);
    }

    /** Replaces the rows of another page with those that this page had when a view was taken. Called once by each view. */
    synchronized void copyForView(long view, Page target) {
        target.delete(0, target.size);
        target.insert(0, this, 0, size);
        Undo change = lastFinishedView == view - 1 ? undo : null;
        while (change != null) {
            target.delete(change.slot, change.slot + change.addedRows);
            for (int i = 0; i < change.removed.size(); i++) {
                target.insert(change.slot + i, change.removed.get(i));
            }
            change = change.earlier;
        }
        finishedBy(view);
    }

    /** Records that a view has finished with the page. If an earlier view has not, the page must never change again. */
    synchronized void finishedBy(long view) {
        if (lastFinishedView == view - 1) {
            undo = null;
            lastFinishedView = view;
        }
    }

    int size() {
        return size;
    }

    int usedBytes() {
        return starts[size];
    }

    int rowBytes(int slot) {
        return starts[slot + 1] - starts[slot];
    }

    Row row(int slot) {
        return new Row(bytes, starts[slot], starts[slot + 1], attachment(slot));
    }

    @Nullable Object attachment(int slot) {
        return attachments == null ? null : attachments[slot];
    }

    /** Returns a key's slot. If the key is absent, returns the complement ({@code ~}) of the slot that it would get. */
    int search(Row key) {
        if (prefixBytes == NO_HEADS && size > 1) {
            computeHeads();
        }
        boolean hasHead = hasPrefix(key);
        int head = hasHead ? key.headAfter(prefixBytes) : 0;
        int low = 0;
        int high = size - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = hasHead && middle > 0 ? Integer.compare(head, heads[middle]) : 0;
            if (order == 0) {
                order = key.compareToRowAt(bytes, starts[middle]);
            }
            if (order == 0) {
                return middle;
            } else if (order > 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return ~low;
    }

    private void computeHeads() {
        prefixBytes = row(size - 1).prefixWithRowAt(bytes, starts[1]);
        for (int slot = 1; slot < size; slot++) {
            heads[slot] = row(slot).headAfter(prefixBytes);
        }
    }

    private boolean hasPrefix(Row key) {
        return prefixBytes != NO_HEADS && size > 1 && key.prefixWithRowAt(bytes, starts[1]) >= prefixBytes;
    }

    /** Returns whether the page has rows, all of which are below a key. */
    boolean endsBelow(Row key) {
        return size > 0 && key.compareToRowAt(bytes, starts[size - 1]) > 0;
    }

    void attach(int slot, @Nullable Object attachment) {
        if (attachments == null && attachment != null) {
            attachments = new Object[starts.length];
        }
        if (attachments != null) {
            attachments[slot] = attachment;
        }
    }

    /** Replaces a row with one that has the same key. */
    synchronized void replace(int slot, Row row) {
        recordChange(slot, slot + 1, 1);
        set(slot, row);
    }

    synchronized void insert(int slot, Row row) {
        recordChange(slot, slot, 1);
        boolean hasHead = slot > 0 && hasPrefix(row);
        moveSlots(slot, 1);
        set(slot, row);
        if (hasHead) {
            heads[slot] = row.headAfter(prefixBytes);
        } else {
            prefixBytes = NO_HEADS;
        }
    }

    private void set(int slot, Row row) {
        moveBytes(slot + 1, row.length() - rowBytes(slot));
        row.copyTo(bytes, starts[slot]);
        attach(slot, row.attachment());
    }

    /** Inserts another page's rows, from one slot up to but excluding another. */
    synchronized void insert(int slot, Page source, int from, int to) {
        int count = to - from;
        recordChange(slot, slot, count);
        int length = source.starts[to] - source.starts[from];
        prefixBytes = NO_HEADS;
        moveSlots(slot, count);
        moveBytes(slot + count, length);
        System.arraycopy(source.bytes, source.starts[from], bytes, starts[slot], length);
        for (int i = 0; i < count; i++) {
            starts[slot + i + 1] = starts[slot + i] + source.rowBytes(from + i);
            attach(slot + i, source.attachment(from + i));
        }
    }

    /** Deletes the rows from one slot up to but excluding another. */
    synchronized void delete(int from, int to) {
        recordChange(from, to, 0);
        moveBytes(to, starts[from] - starts[to]);
        moveSlots(to, from - to);
    }

    /** Moves the slots from one on by a distance, without their bytes. */
    private void moveSlots(int first, int distance) {
        int newSize = size + distance;
        if (newSize >= starts.length) {
            starts = Arrays.copyOf(starts, newSize + newSize / 4 + SPARE_SLOTS);
            heads = Arrays.copyOf(heads, starts.length);
            attachments = attachments == null ? null : Arrays.copyOf(attachments, starts.length);
        }
        System.arraycopy(starts, first, starts, first + distance, size - first + 1);
        if (prefixBytes != NO_HEADS) {
            System.arraycopy(heads, first, heads, first + distance, size - first);
        }
        if (attachments != null) {
            System.arraycopy(attachments, first, attachments, first + distance, size - first);
            Arrays.fill(attachments, Math.min(newSize, size), size, null);
        }
        size = newSize;
    }

    /** Moves the bytes of the rows from one slot on by a distance. */
    private void moveBytes(int first, int distance) {
        if (distance == 0) {
            return;
        }
        int newBytes = usedBytes() + distance;
        if (newBytes > bytes.length) {
            bytes = Arrays.copyOf(bytes, capacityFor(newBytes));
        }
        System.arraycopy(bytes, starts[first], bytes, starts[first] + distance, usedBytes() - starts[first]);
        for (int slot = first; slot <= size; slot++) {
            starts[slot] += distance;
        }
        int maxBytes = Math.max(CAPACITY_BYTES, newBytes);
        if (bytes.length > maxBytes + maxBytes / 4) { // after long keys have gone
            bytes = Arrays.copyOf(bytes, maxBytes);
        }
    }

    /** A table with a few rows stays small, because a process may have thousands of tables. */
    private static int capacityFor(int neededBytes) {
        int fewRowsBytes = 512;
        if (neededBytes <= fewRowsBytes) {
            return fewRowsBytes;
        }
        return neededBytes <= CAPACITY_BYTES ? CAPACITY_BYTES : neededBytes + neededBytes / 8;
    }

    /** Writes the bytes of the rows from one slot up to but excluding another. */
    void write(int from, int to, OutputStream out) throws IOException {
        out.write(bytes, starts[from], starts[to] - starts[from]);
    }
}
