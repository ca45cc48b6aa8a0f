package dev.pando.sqlite.internal.changes;

/** A pragma that changes what a write does. It lasts at most until its handler returns. */
public enum Setting {
    DEFER_FOREIGN_KEYS(1),
    LEGACY_ALTER_TABLE(2),
    RECURSIVE_TRIGGERS(4);

    /** Part of the stored format. */
    private final int bit;

    Setting(int bit) {
        this.bit = bit;
    }

    public boolean isOnIn(int settings) {
        return (settings & bit) != 0;
    }

    public int switchedIn(int settings, boolean isOn) {
        return isOn ? settings | bit : settings & ~bit;
    }
}
