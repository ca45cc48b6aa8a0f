package dev.pando.host.fleet.metadata;

import dev.pando.NotDoneException;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.UnknownAddress;
import dev.pando.transport.HostPacket.RosterEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands that change the fleet's list of hosts. Runs in {@link MetadataMachine}.
 *
 * <p>A host is first <em>expected</em>: the fleet knows its address, and the controller tries to contact it. The host
 * is <em>enrolled</em> once it has reported its replicas and registered.
 *
 * <p>A <em>drained</em> host is one that an operator has barred from receiving replicas.
 *
 * @param hosts the state machine's own map, by address, which this class changes in place
 */
record HostChanges(Map<String, HostRecord> hosts) {

    /** Enrols a host. A drained host stays drained if its address changes, or if it returns with an empty disk. */
    void register(Command.Register registration) {
        String address = registration.host();
        Optional<HostRecord> withSameId = hosts.values().stream()
                .filter(host -> registration.id().equals(host.id()))
                .findFirst();
        HostRecord before = withSameId.orElse(hosts.get(address));
        if (before != null) {
            hosts.remove(before.address());
            keepDisplacedHostDrained(address, before.address());
        }
        boolean isDrained = before != null && before.isDrained();
        hosts.put(
                address,
                new HostRecord(address, registration.id(), registration.zone(), /* isEnrolled= */ true, isDrained));
    }

    /**
     * A host that moves to the address of a drained host overwrites that host's record. The two may have swapped
     * addresses, so the drained host's record moves to the address that has become vacant.
     */
    private void keepDisplacedHostDrained(String takenAddress, String vacantAddress) {
        HostRecord displaced = hosts.get(takenAddress);
        if (displaced != null && displaced.isDrained() && displaced.id() != null) {
            hosts.put(vacantAddress, displaced.at(vacantAddress));
        }
    }

    /**
     * Expects a host at an address. If the fleet has recorded another id there, the host must enrol again.
     *
     * @param id null if the caller knows only the address
     */
    void expect(String address, @Nullable MemberId id) {
        HostRecord recorded = hosts.get(address);
        if (recorded == null) {
            hosts.put(address, HostRecord.expected(address));
        } else if (id != null && !id.equals(recorded.id())) {
            hosts.put(address, recorded.unenrolled());
        }
    }

    /**
     * Expects the hosts of the members that a group has gained. An existing member may also have a new address. If the
     * fleet knew nothing of that member's host but the old address, it expects the new address instead.
     */
    void expectMembers(List<RosterEntry> before, List<RosterEntry> after) {
        for (RosterEntry member : after) {
            String address = member.server().address();
            if (UnknownAddress.is(address)) {
                continue;
            }
            Optional<String> formerAddress = addressOf(member.server().id(), before);
            if (formerAddress.isEmpty()) {
                expect(address, null);
            } else if (isKnownOnlyByAddress(formerAddress.get())) {
                hosts.remove(formerAddress.get());
                expect(address, null);
            }
        }
    }

    private boolean isKnownOnlyByAddress(String address) {
        return HostRecord.expected(address).equals(hosts.get(address));
    }

    private static Optional<String> addressOf(MemberId member, List<RosterEntry> roster) {
        return roster.stream()
                .map(RosterEntry::server)
                .filter(server -> server.id().equals(member))
                .map(Server::address)
                .findFirst();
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
