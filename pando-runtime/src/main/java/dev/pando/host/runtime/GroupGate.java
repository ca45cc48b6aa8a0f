package dev.pando.host.runtime;

import dev.pando.AccessDeniedException;
import dev.pando.access.AccessControl;
import dev.pando.access.Caller;
import dev.pando.access.HostCaller;
import dev.pando.host.mux.ChannelGate;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.GroupNames;
import dev.pando.transport.Principal;
import dev.pando.transport.Verdict;
import org.jspecify.annotations.Nullable;

/**
 * Keeps clients from the metadata group, and from the groups on which they have no role. Such a client neither wakes a
 * replica nor learns whether the group exists. Thread-safe.
 */
record GroupGate(AccessControl access) implements ChannelGate {
    @Override
    public Verdict.@Nullable Refusal check(String group, Principal client, String address) {
        HostCaller caller = new HostCaller(access, new Caller(client, address));
        try {
            if (group.equals(GroupNames.METADATA)) {
                caller.requireMember("connect to the metadata group");
            } else {
                caller.require("connect", HostCaller.toSee(group));
            }
            return null;
        } catch (AccessDeniedException denial) {
            return new Verdict.Refusal(Verdict.Code.DENIED, Failures.messageOf(denial));
        }
    }
}
