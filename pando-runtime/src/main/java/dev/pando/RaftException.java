package dev.pando;

/**
 * The base class of the exceptions that report a failed Pando operation. Each subclass documents the cause and the
 * remedy, and {@link #mayHaveTakenEffect()} tells whether the operation may have taken effect despite the failure.
 *
 * <p>Misuse of the API throws {@link IllegalArgumentException}, {@link IllegalStateException} or {@link
 * NullPointerException} instead.
 *
 * @apiNote Application API.
 */
public abstract sealed class RaftException extends RuntimeException
        permits ClosedException,
                CommandRejectedException,
                CompactedException,
                EntryTooLargeException,
                InterruptedOperationException,
                InvalidDataException,
                JoinException,
                MachineHaltedException,
                NoLeaderException,
                NotDoneException,
                OutcomeUnknownException,
                OverloadedException,
                RemovedException,
                StartException,
                StorageFailedException {
    private static final long serialVersionUID = 1L;

    private final boolean mayHaveTakenEffect;

    RaftException(String message, boolean mayHaveTakenEffect) {
        super(message);
        this.mayHaveTakenEffect = mayHaveTakenEffect;
    }

    RaftException(String message, Throwable cause, boolean mayHaveTakenEffect) {
        super(message, cause);
        this.mayHaveTakenEffect = mayHaveTakenEffect;
    }

    /** Returns true if the operation may have taken effect or still may, and false if it has not and never will. */
    public boolean mayHaveTakenEffect() {
        return mayHaveTakenEffect;
    }
}
