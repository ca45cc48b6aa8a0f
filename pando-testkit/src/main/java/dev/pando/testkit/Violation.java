package dev.pando.testkit;

import org.jspecify.annotations.Nullable;

/**
 * A failed check: a broken invariant, a client history that no correct cluster can produce, or a lack of progress.
 *
 * @apiNote Application API.
 */
public final class Violation extends AssertionError {
    private static final long serialVersionUID = 1L;

    private final String what;
    private final String detail;

    /**
     * Creates a violation.
     *
     * @param what the name of the failed check
     * @param detail one sentence that says what was observed and what was expected
     */
    public Violation(String what, String detail) {
        super(what + ": " + detail);
        this.what = what;
        this.detail = detail;
    }

    /** Creates a violation that was detected through the exception {@code cause}. */
    public Violation(String what, String detail, @Nullable Throwable cause) {
        super(what + ": " + detail, cause);
        this.what = what;
        this.detail = detail;
    }

    /** Returns the name of the failed check. */
    public String what() {
        return what;
    }

    /** Returns a one-sentence description of the failure. */
    public String detail() {
        return detail;
    }
}
