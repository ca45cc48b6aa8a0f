package dev.pando.compatibility.harness;

import java.util.List;

/** One comparison of the current build with a release. A check that throws has failed. */
@FunctionalInterface
public interface Check {
    Result run(Build release, Build current, Sandbox sandbox) throws Exception;

    /**
     * Returns the releases that this check runs against. The default is the previous release, because no other may
     * share a cluster with the current build.
     *
     * @param releases all releases, oldest first
     */
    default List<Build> select(List<Build> releases) {
        return List.of(releases.getLast());
    }

    /**
     * The outcome of a check.
     *
     * @param summary what was compared, with counts
     * @param problems the incompatibilities; empty if the check passed
     */
    record Result(String summary, List<String> problems) {}
}
