package dev.pando;

import dev.pando.transport.Principal;

/**
 * Decides what remote callers may do on one server. The server does not ask about members, which have all rights, or
 * about calls on its own {@link Member} or {@link Host}.
 *
 * <p>The server asks for each request, and every few seconds for each open watch, tail and wait. It calls from several
 * threads, including its event loops, so an implementation must be thread-safe and must not block.
 *
 * @apiNote Extension point.
 */
@FunctionalInterface
public interface Authorizer {
    /** In place of a name: the caller needs the role on every group, or on every state machine of the group. */
    String ALL = "*";

    /** In place of a name: the role on any one group, or on any one state machine of the group, is enough. */
    String ANY = "";

    /**
     * Returns whether the principal has the role. An exception denies the request.
     *
     * @param role the lowest role that the request needs; see {@link AccessRole#includes}
     * @param group a group's name, {@link #ALL} or {@link #ANY}. A cluster that does not run on hosts has no group
     *     name, and passes {@link #ALL}
     * @param machine a state machine's name, {@link #ALL} or {@link #ANY}. Reading the log needs {@link #ALL}, for
     *     example, and opening a session needs {@link #ANY}
     */
    boolean allows(Principal principal, AccessRole role, String group, String machine);
}
