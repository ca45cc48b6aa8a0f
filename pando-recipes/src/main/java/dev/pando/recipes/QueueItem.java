package dev.pando.recipes;

/**
 * An item taken from a {@link ReplicatedQueue}, or one of its dead letters. Instances are immutable.
 *
 * @apiNote Application API.
 */
public final class QueueItem {
    private final long id;
    private final long token;
    private final long takes;
    private final byte[] bytes;

    /** @param bytes not copied; must not be modified afterwards */
    QueueItem(long id, long token, long takes, byte[] bytes) {
        this.id = id;
        this.token = token;
        this.takes = takes;
        this.bytes = bytes;
    }

    /** Returns the id that {@link ReplicatedQueue#offer} returned. It is higher than those of all earlier items. */
    public long id() {
        return id;
    }

    /**
     * Returns the token of this lease: at least 1, and higher than that of every earlier lease on the item. A dead
     * letter has no lease, and returns 0.
     */
    public long token() {
        return token;
    }

    /** Returns how many times the item has been taken, including this time, since it was offered or requeued. */
    public long takes() {
        return takes;
    }

    /** Returns a copy of the item's bytes. */
    public byte[] bytes() {
        return bytes.clone();
    }

    /** Returns the bytes without copying them. They must not be modified. */
    byte[] shared() {
        return bytes;
    }

    @Override
    public String toString() {
        return "item " + id + " of " + bytes.length + " bytes, taken " + takes + " times, token " + token;
    }
}
