package dev.pando.mutants;

/** Thrown if a mutant no longer matches the sources or does not compile. */
final class UnusableMutantException extends Exception {
    private static final long serialVersionUID = 1L;

    private final Outcome.State state;

    UnusableMutantException(Outcome.State state, String message) {
        super(message);
        this.state = state;
    }

    Outcome.State state() {
        return state;
    }
}
