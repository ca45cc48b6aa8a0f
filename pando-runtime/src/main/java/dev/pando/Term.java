package dev.pando;

import java.util.Optional;

/**
 * A Raft term and its leader, as known to this member.
 *
 * @param number the term number, which increases with each election
 * @param leader the leader, or empty if there is none or it is unknown
 * @apiNote Application API.
 */
public record Term(long number, Optional<Peer> leader) {}
