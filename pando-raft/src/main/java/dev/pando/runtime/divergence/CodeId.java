package dev.pando.runtime.divergence;

import dev.pando.internal.evolution.MachineCode;

/** What members exchange of a {@link MachineCode}. */
record CodeId(long build, long settings) {
    static final CodeId UNKNOWN = new CodeId(MachineCode.UNKNOWN, MachineCode.UNKNOWN);

    /**
     * Returns whether two instances run the same code. Other settings may select another encoding, or just name the
     * member. An equal result is taken as evidence of the latter.
     */
    boolean isSameAs(CodeId other, boolean hadEqualResult) {
        boolean hasSameSettings = settings != MachineCode.UNKNOWN && settings == other.settings;
        return isSameBuild(other) && (hasSameSettings || hadEqualResult);
    }

    boolean isSameBuild(CodeId other) {
        return build != MachineCode.UNKNOWN && build == other.build;
    }
}
