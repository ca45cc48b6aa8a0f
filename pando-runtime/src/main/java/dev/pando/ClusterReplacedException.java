package dev.pando;

/**
 * Another cluster runs at the addresses of the client's cluster, as after a restore or a forced recovery. The call had no
 * effect. A client never continues with another cluster, whose state may differ: open a new client, and read the state
 * again. The old client works again only if its own cluster returns, and the client has not learned that a recovery
 * replaced that cluster.
 *
 * <p>A group's client reports {@link UnknownGroupException} instead.
 *
 * <p>A listener returns its buffered entries first. A candidacy loses its lead, and reports this exception as its
 * trouble.
 *
 * @apiNote Application API.
 */
public final class ClusterReplacedException extends NotDoneException {
    private static final long serialVersionUID = 1L;

    public ClusterReplacedException(String message) {
        super(message);
    }
}
