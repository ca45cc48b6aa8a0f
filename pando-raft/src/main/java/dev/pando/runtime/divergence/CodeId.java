package dev.pando.runtime.divergence;

import dev.pando.internal.evolution.MachineCode;

/**
 * Identifies the code that a member runs for a state machine. Members with different code may encode equal results
 * differently. Members with the same code cannot, so any difference between their results is a divergence. See
 * {@link MachineCode}, which computes both checksums.
 *
 * @param build a checksum of the state machine's class and build
 * @param settings a checksum of the settings in the fields of the new instance and its codec
 */
record CodeId(long build, long settings) {
    static final CodeId UNKNOWN = new CodeId(MachineCode.UNKNOWN, MachineCode.UNKNOWN);

    /**
     * Returns whether two members run the same code. If only their settings differ, the setting may select another
     * encoding, or it may be harmless, like the member's name. It counts as harmless once the two members have had an
     * equal result.
     */
    boolean isSameAs(CodeId other, boolean hadEqualResult) {
        boolean hasSameSettings = settings != MachineCode.UNKNOWN && settings == other.settings;
        return isSameBuild(other) && (hasSameSettings || hadEqualResult);
    }

    boolean isSameBuild(CodeId other) {
        return build != MachineCode.UNKNOWN && build == other.build;
    }
}
