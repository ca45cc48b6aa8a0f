package dev.pando;

/**
 * The operation was rejected or abandoned before it took effect. Retrying is safe.
 *
 * @apiNote Application API.
 */
public sealed class NotDoneException extends RaftException
        permits AccessDeniedException,
                ClusterReplacedException,
                GroupExistsException,
                QueryFailedException,
                StaleRosterException,
                UnknownGroupException {
    private static final long serialVersionUID = 1L;

    public NotDoneException(String message) {
        super(message, false);
    }

    public NotDoneException(String message, Throwable cause) {
        super(message, cause, false);
    }
}
