package dev.pando.runtime.membership;

import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.ProtocolLevel;
import dev.pando.core.membership.Server;
import dev.pando.runtime.context.Rejections;
import dev.pando.runtime.peer.ProtocolLevelManager;
import dev.pando.transport.Packet;
import org.jspecify.annotations.Nullable;

/**
 * A witness is a voter that stores the log but runs no state machines. Older releases do not know witnesses, so the
 * leader must raise the cluster's protocol level before the first one joins. This class decides whether all members
 * support that level, and words the rejection if not. Runs on the node's event loop.
 */
public final class WitnessAdmission {

    private static final String NEEDS_LEVEL = "A witness needs protocol level " + FeatureLevel.WITNESSES + ", but ";

    /** The last known level of a member to which the leader has had no connection. */
    private static final int UNKNOWN_LEVEL = 0;

    private WitnessAdmission() {}

    /** Returns why the leader cannot raise the level, or null if it can. */
    static Packet.@Nullable Refusal checkLevels(Configuration configuration, ProtocolLevelManager levels) {
        if (levels.highest() < FeatureLevel.WITNESSES) { // the leader's limit also caps its connections
            return Rejections.invalid(unsupportedBy("the leader", levels.highest()));
        }
        for (Server server : configuration.servers()) {
            int level = levels.lastKnown(server.id());
            if (level == UNKNOWN_LEVEL) {
                return Rejections.busy(NEEDS_LEVEL + "member " + server.id().brief() + " at " + server.address()
                        + " has not confirmed that it supports it. Start that member, or remove it if it is lost.");
            }
            if (level < FeatureLevel.WITNESSES) {
                return Rejections.invalid(unsupportedBy(server.id(), level));
            }
        }
        if (configuration.level() < ProtocolLevel.AUTOMATIC) {
            return Rejections.busy(NEEDS_LEVEL + "the cluster is still at level " + configuration.level()
                    + ". If it stays there, look for the reason in the leader's warnings.");
        }
        return null;
    }

    /** Describes a member whose protocol level keeps a witness from joining. */
    public static String unsupportedBy(MemberId member, int level) {
        return unsupportedBy("member " + member.brief(), level);
    }

    private static String unsupportedBy(String member, int level) {
        return NEEDS_LEVEL + member + " supports at most level " + level
                + ". Upgrade all members, and raise or unset maxProtocolLevel (--max-protocol-level).";
    }
}
