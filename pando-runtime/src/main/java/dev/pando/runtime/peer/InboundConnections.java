package dev.pando.runtime.peer;

import dev.pando.core.membership.MemberId;
import dev.pando.transport.Connection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The latest connection that each other member opened to this one. Runs on the node's loop. */
final class InboundConnections {
    private final Map<MemberId, Inbound> byMember = new TreeMap<>();

    /** @param level the highest protocol level that the peer supports */
    record Inbound(Connection connection, long incarnation, int level) {}

    @Nullable Inbound from(MemberId member) {
        return byMember.get(member);
    }

    Set<MemberId> members() {
        return byMember.keySet();
    }

    void opened(MemberId member, Inbound inbound) {
        byMember.put(member, inbound);
    }

    void closed(MemberId member, Connection connection) {
        Inbound latest = byMember.get(member);
        if (latest != null && latest.connection.equals(connection)) {
            byMember.remove(member);
        }
    }

    /** Closes the member's connection unless it is from this incarnation, which responded at the member's address. */
    void closeUnlessFrom(MemberId member, long incarnation) {
        Inbound latest = byMember.get(member);
        if (latest != null && latest.incarnation != incarnation) {
            byMember.remove(member);
            latest.connection.close();
        }
    }

    /** Closes the connections of members that do not support a protocol level. */
    void closeBelow(int level) {
        byMember.values().removeIf(inbound -> {
            boolean isBelow = inbound.level < level;
            if (isBelow) {
                inbound.connection.close();
            }
            return isBelow;
        });
    }

    void clear() {
        byMember.clear();
    }
}
