package dev.pando.lab.sim;

/** Identifies the commit that the CLI was built from. */
final class BuildInfo {
    /** Set by the {@code pando} script from the working tree that it builds. */
    private static final String PROPERTY = "pando.commit";

    private static final String UNKNOWN = "unknown";

    private BuildInfo() {}

    /**
     * The commit id, with {@code -dirty} appended for uncommitted changes; {@code unknown} if the property is unset.
     */
    static String ofThisProgram() {
        String commit = System.getProperty(PROPERTY, "");
        return commit.isEmpty() ? UNKNOWN : commit;
    }
}
