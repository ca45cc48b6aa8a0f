package dev.pando.host.fleet.metadata;

import dev.pando.NotDoneException;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.UnknownAddress;
import dev.pando.transport.HostPacket.RosterEntry;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Applies the commands that concern hosts. Runs in the state machine. */
record HostChanges(Map<String, HostRecord> hosts) {

    /** A drained host stays drained if its address changes, or if it returns with an empty disk. */
    void register(Command.Register host) {
        HostRecord before = hosts.values().stream()
                .filter(known -> host.id().equals(known.id()))
                .findFirst()
                .orElse(hosts.get(host.host()));
        if (before != null) {
            hosts.remove(before.address());
            HostRecord displaced = hosts.get(host.host());
            if (displaced != null
                    && displaced.isDrained()
                    && displaced.id() != null) { // the two may have swapped addresses
                hosts.put(
                        before.address(),
                        new HostRecord(
                                before.address(), displaced.id(), displaced.zone(), displaced.isEnrolled(), true));
            }
        }
        hosts.put(
                host.host(),
                new HostRecord(host.host(), host.id(), host.zone(), true, before != null && before.isDrained()));
    }

    void expect(String address, @Nullable MemberId id) {
        HostRecord known = hosts.get(address);
        if (known == null) {
            hosts.put(address, HostRecord.expected(address));
        } else if (id != null && !id.equals(known.id())) {
            hosts.put(address, known.unenrolled());
        }
    }

    /** Expects the hosts of a group's new members. A host that only a roster has named follows its member's address. */
    void expectMembers(List<RosterEntry> before, List<RosterEntry> after) {
        for (RosterEntry member : after) {
            String address = member.server().address();
            String former = before.stream()
                    .map(RosterEntry::server)
                    .filter(server -> server.id().equals(member.server().id()))
                    .map(Server::address)
                    .findFirst()
                    .orElse(null);
            if (!UnknownAddress.is(address) && (former == null || hosts.remove(former, HostRecord.expected(former)))) {
                expect(address, null);
            }
        }
    }

    void setDrained(String address, boolean isDrained) {
        HostRecord host = hosts.get(address);
        if (host == null) {
            throw new NotDoneException(
                    "The fleet has no host " + address + ". Its hosts are " + String.join(", ", hosts.keySet()) + ".");
        }
        hosts.put(address, new HostRecord(address, host.id(), host.zone(), host.isEnrolled(), isDrained));
    }
}
