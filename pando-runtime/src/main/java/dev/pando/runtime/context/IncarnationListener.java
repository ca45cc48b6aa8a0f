package dev.pando.runtime.context;

import dev.pando.core.membership.MemberId;

/** Learns of other members' incarnations. An incarnation is a number that identifies one start of a member. */
public interface IncarnationListener {
    /** Called on the node's event loop for each incarnation that responds at a member's address. */
    void onIncarnation(MemberId member, long incarnation);
}
