package dev.pando.recipes.table;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Queue;

/**
 * The rows that a {@link PackedTree} had at one time. Any thread may write them, once. The view shares the tree's leaves,
 * and gives each of them back as soon as it is written.
 */
public final class TreeView {
    private final long number;

    /** The leaves that are not yet written, in order. */
    private final Queue<Page> leaves;

    private boolean isUsed;

    /** Writes a row's attachment. */
    public interface AttachmentWriter {
        void write(Object attachment) throws IOException;
    }

    TreeView(long number, Queue<Page> leaves) {
        this.number = number;
        this.leaves = leaves;
    }

    /** Writes the bytes of each row in ascending order, each followed by its attachment if it has one. */
    public void writeTo(OutputStream out, AttachmentWriter attachments) throws IOException {
        if (isUsed) {
            throw new IllegalStateException("A view can be written only once. Take a new view.");
        }
        isUsed = true;
        Page copy = new Page(number);
        while (!leaves.isEmpty()) {
            leaves.remove().copyForView(number, copy);
            write(copy, out, attachments);
        }
    }

    private static void write(Page leaf, OutputStream out, AttachmentWriter attachments) throws IOException {
        int written = 0;
        for (int slot = 0; slot < leaf.size(); slot++) {
            Object attachment = leaf.attachment(slot);
            if (attachment != null) {
                leaf.write(written, slot + 1, out);
                attachments.write(attachment);
                written = slot + 1;
            }
        }
        leaf.write(written, leaf.size(), out);
    }
}
