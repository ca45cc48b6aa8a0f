package dev.pando.compatibility.harness;

import java.util.List;

/** One comparison of the current build with a release. A check that throws has failed. */
@FunctionalInterface
public interface Check {
    Result run(Build release, Build current, Sandbox sandbox) throws Exception;

    /** Whether the release has the features that this check covers. */
    default boolean appliesTo(Build release) {
        return true;
    }

    /** Whether the check is cheap enough to run for every change, against the newest release. */
    default boolean isQuick() {
        return false;
    }

    /**
     * The outcome of a check.
     *
     * @param summary what was compared, with counts
     * @param problems the incompatibilities; empty if the check passed
     */
    record Result(String summary, List<String> problems) {}
}
