package dev.pando.recipes.table;

import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A B+ tree of {@link Row}s in {@link Page}s. With millions of keys, an object for each key and value would take more
 * memory than the data, and would keep the garbage collector busy.
 *
 * <p>The leaves hold the caller's rows. A <i>branch</i> has one row for each child: the key is the lower bound of the
 * child's range, and the attachment is the child. A page that overflows first moves rows to a neighbour, and splits only
 * if both neighbours are nearly full. That keeps the pages fuller than splits alone would.
 *
 * <p>Not thread-safe, but any thread may use a {@link TreeView}.
 */
public final class PackedTree {
    /** A page with fewer rows is not split, so the tree stays shallow however long its keys are. */
    private static final int MIN_ROWS_TO_SPLIT = 12;

    /** Two pages are merged only if the result has some space left, so that it does not split again at once. */
    private static final int MAX_MERGED_BYTES = Page.FULL_BYTES * 7 / 8;

    private static final Row EMPTY_KEY = new Row(new byte[1], 0, 1, null);

    /** The number of views taken. */
    private long latestView;

    private Page root = new Page(0);

    /** The number of levels above the leaves. */
    private int height;

    public @Nullable Row find(Row key) {
        Page page = root;
        for (int level = height; level > 0; level--) {
            page = child(page, slotOfChild(page, key));
        }
        int slot = page.search(key);
        return slot < 0 ? null : page.row(slot);
    }

    private static int slotOfChild(Page branch, Row key) {
        int slot = branch.search(key);
        return slot < 0 ? ~slot - 1 : slot;
    }

    private static Page child(Page branch, int slot) {
        return (Page) Objects.requireNonNull(branch.attachment(slot));
    }

    /** Visits the rows from a key on, inclusive and in ascending order, until the visitor returns false. */
    public void scan(Row first, Predicate<Row> visitor) {
        scan(root, height, first, visitor);
    }

    private static boolean scan(Page page, int level, Row first, Predicate<Row> visitor) {
        int slot = page.search(first);
        if (slot < 0) {
            slot = level == 0 ? ~slot : Math.max(0, ~slot - 1);
        }
        boolean wantsMore = true;
        for (; wantsMore && slot < page.size(); slot++) {
            wantsMore = level == 0 ? visitor.test(page.row(slot)) : scan(child(page, slot), level - 1, first, visitor);
        }
        return wantsMore;
    }

    /**
     * Stores a copy of a row, and returns a copy of the row that it replaces. A key above all others, like each key of a
     * snapshot, needs no search.
     */
    public @Nullable Row put(Row row) {
        Page last = root;
        for (int level = height; level > 0; level--) {
            last = child(last, last.size() - 1);
        }
        if (!last.endsBelow(row)) {
            return change(Change.PUT, row);
        }
        boolean isChangeable = last.prepareChange(latestView);
        if (!isChangeable || last.usedBytes() + row.length() > Page.FULL_BYTES) {
            return change(Change.APPEND, row);
        }
        last.insert(last.size(), row);
        return null;
    }

    /** Removes a key, and returns a copy of its row. */
    public @Nullable Row remove(Row key) {
        return change(Change.REMOVE, key);
    }

    private enum Change {
        PUT,
        APPEND,
        REMOVE
    }

    private @Nullable Row change(Change change, Row row) {
        boolean isChangeable = root.prepareChange(latestView);
        if (!isChangeable) {
            root = copyOf(root);
        }
        Row before = changeBelow(root, height, change, row);
        if (overflows(root)) {
            Page branch = new Page(latestView);
            branch.insert(0, EMPTY_KEY.keyWith(root));
            relieve(branch, 0, change);
            root = branch;
            height++;
        } else if (height > 0 && root.size() == 1) {
            root = child(root, 0);
            height--;
        }
        return before;
    }

    private @Nullable Row changeBelow(Page page, int level, Change change, Row row) {
        if (level == 0) {
            return changeLeaf(page, change, row);
        }
        int slot = change == Change.APPEND ? page.size() - 1 : slotOfChild(page, row);
        Page child = changeableChild(page, slot);
        int bytesBefore = child.usedBytes();
        Row before = changeBelow(child, level - 1, change, row);
        if (overflows(child)) {
            relieve(page, slot, change);
        } else if (child.usedBytes() < bytesBefore) {
            mergeWithNextIfSmall(page, slot);
            mergeWithNextIfSmall(page, slot - 1);
        }
        return before;
    }

    private static @Nullable Row changeLeaf(Page leaf, Change change, Row row) {
        int slot = change == Change.APPEND ? ~leaf.size() : leaf.search(row);
        if (slot < 0) {
            if (change != Change.REMOVE) {
                leaf.insert(~slot, row);
            }
            return null;
        }
        Row before = leaf.row(slot).copy();
        if (change == Change.REMOVE) {
            leaf.delete(slot, slot + 1);
        } else {
            leaf.replace(slot, row);
        }
        return before;
    }

    private Page changeableChild(Page branch, int slot) {
        Page child = child(branch, slot);
        boolean isChangeable = child.prepareChange(latestView);
        if (!isChangeable) {
            child = copyOf(child);
            branch.attach(slot, child);
        }
        return child;
    }

    private Page copyOf(Page page) {
        Page copy = new Page(latestView);
        copy.insert(0, page, 0, page.size());
        return copy;
    }

    private static boolean overflows(Page page) {
        return page.usedBytes() > Page.FULL_BYTES && page.size() >= MIN_ROWS_TO_SPLIT;
    }

    /** Moves rows out of a child that overflows. */
    private void relieve(Page branch, int slot, Change change) {
        int rows = child(branch, slot).size();
        if (change == Change.APPEND) {
            split(branch, slot, rows / MIN_ROWS_TO_SPLIT); // more appends are likely, so the child stays nearly full
            return;
        }
        int toPrevious = rowsForNeighbour(branch, slot, slot - 1);
        int toNext = rowsForNeighbour(branch, slot, slot + 1);
        if (Math.max(toPrevious, toNext) == 0) {
            split(branch, slot, rows / 2);
        } else if (toPrevious > toNext) {
            moveToPrevious(branch, slot, toPrevious);
        } else {
            moveToNext(branch, slot, toNext);
        }
    }

    /** Returns how many of a child's nearest rows fit into half of a neighbour's free space. */
    private static int rowsForNeighbour(Page branch, int slot, int neighbour) {
        if (neighbour < 0 || neighbour == branch.size()) {
            return 0;
        }
        Page full = child(branch, slot);
        int freeBytes = (Page.FULL_BYTES - child(branch, neighbour).usedBytes()) / 2;
        int rows = 0;
        while (true) { // ends before the last row, because the child is larger than the free space
            freeBytes -= full.rowBytes(neighbour < slot ? rows : full.size() - 1 - rows);
            if (freeBytes < 0) {
                return rows;
            }
            rows++;
        }
    }

    private void split(Page branch, int slot, int movedRows) {
        branch.insert(slot + 1, EMPTY_KEY.keyWith(new Page(latestView)));
        moveToNext(branch, slot, movedRows);
    }

    private void moveToNext(Page branch, int slot, int rows) {
        Page source = changeableChild(branch, slot);
        changeableChild(branch, slot + 1).insert(0, source, source.size() - rows, source.size());
        source.delete(source.size() - rows, source.size());
        updateLowerBound(branch, slot + 1);
    }

    private void moveToPrevious(Page branch, int slot, int rows) {
        Page source = changeableChild(branch, slot);
        Page target = changeableChild(branch, slot - 1);
        target.insert(target.size(), source, 0, rows);
        source.delete(0, rows);
        updateLowerBound(branch, slot);
    }

    private static void updateLowerBound(Page branch, int slot) {
        Page child = child(branch, slot);
        branch.delete(slot, slot + 1);
        branch.insert(slot, child.row(0).keyWith(child));
    }

    private void mergeWithNextIfSmall(Page branch, int slot) {
        if (slot < 0 || slot + 1 >= branch.size()) {
            return;
        }
        Page first = child(branch, slot);
        Page next = child(branch, slot + 1);
        if (first.usedBytes() + next.usedBytes() <= MAX_MERGED_BYTES
                || first.size() + next.size() <= MIN_ROWS_TO_SPLIT / 2) {
            changeableChild(branch, slot).insert(first.size(), next, 0, next.size());
            branch.delete(slot + 1, slot + 2);
        }
    }

    /** Returns a point-in-time view, which costs one reference for each leaf. */
    public TreeView view() {
        latestView++;
        Queue<Page> leaves = new ArrayDeque<>();
        collectLeaves(root, height, leaves);
        return new TreeView(latestView, leaves);
    }

    private void collectLeaves(Page page, int level, Queue<Page> leaves) {
        if (level == 0) {
            leaves.add(page);
            return;
        }
        for (int slot = 0; slot < page.size(); slot++) {
            collectLeaves(child(page, slot), level - 1, leaves);
        }
        page.finishedBy(latestView);
    }
}
