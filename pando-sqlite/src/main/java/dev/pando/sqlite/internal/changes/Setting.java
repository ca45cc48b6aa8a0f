package dev.pando.sqlite.internal.changes;

/** A pragma that changes what a write does. It lasts at most until its handler returns. */
public enum Setting {
    DEFER_FOREIGN_KEYS(1),
    LEGACY_ALTER_TABLE(2),
    RECURSIVE_TRIGGERS(4),
    /** Bounds the rows that {@code ANALYZE} reads, as {@code PRAGMA optimize} does. From protocol level 6 on. */
    LIMITED_ANALYSIS(8);

    /** Part of the stored format. */
    private final int bit;

    Setting(int bit) {
        this.bit = bit;
    }

    /** Returns what follows {@code PRAGMA} in the statement that switches this setting. */
    public String assignment(boolean isOn) {
        if (this == LIMITED_ANALYSIS) {
            return "analysis_limit = " + (isOn ? 2_000 : 0);
        }
        return this + " = " + isOn;
    }

    public boolean isOnIn(int settings) {
        return (settings & bit) != 0;
    }

    public int switchedIn(int settings, boolean isOn) {
        return isOn ? settings | bit : settings & ~bit;
    }
}
