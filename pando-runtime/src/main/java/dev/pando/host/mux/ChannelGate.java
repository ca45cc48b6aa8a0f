package dev.pando.host.mux;

import dev.pando.transport.Principal;
import dev.pando.transport.Verdict;
import org.jspecify.annotations.Nullable;

/** Decides whether a client may open a channel to a group, before the group's replica learns of the client. */
@FunctionalInterface
public interface ChannelGate {
    /** Returns the rejection, or null to admit the client. Called on the transport's threads; must not block. */
    Verdict.@Nullable Refusal check(String group, Principal client, String address);
}
