package dev.pando.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which connection is evicted when too many handshakes are pending. */
final class HandshakeSlotsTest {
    private final MemberHosts members = new MemberHosts();
    private final HandshakeSlots slots = new HandshakeSlots(3, new DescriptorBudget(() -> null, () -> 0), members);
    private final List<String> events = new ArrayList<>();

    /** Releases its slot as soon as it is evicted. */
    private final class FakeConnection implements HandshakeSlots.Pending {
        private final String name;
        private final int host;

        FakeConnection(String name) {
            this(name, 1);
        }

        FakeConnection(String name, int host) {
            this.name = name;
            this.host = host;
        }

        @Override
        public InetAddress from() {
            try {
                return InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) host});
            } catch (UnknownHostException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public void evict() {
            events.add(name + " gives way");
            slots.leave(this);
        }

        @Override
        public void dismiss() {
            events.add(name + " is dismissed");
        }
    }

    @Test
    void oldestConnectionIsEvicted() {
        for (String name : List.of("a", "b", "c", "d", "e")) {
            slots.enter(new FakeConnection(name));
        }
        assertThat(events).containsExactly("a gives way", "b gives way");
    }

    @Test
    void connectionsThatSentNothingAreEvictedFirst() {
        FakeConnection a = new FakeConnection("a");
        slots.enter(a);
        slots.onFirstBytes(a);
        for (String name : List.of("b", "c", "d", "e")) {
            slots.enter(new FakeConnection(name));
        }
        assertThat(events).containsExactly("b gives way", "c gives way");
    }

    @Test
    void addressWithTheMostConnectionsIsEvictedFirst() {
        slots.enter(new FakeConnection("member", 2));
        for (String name : List.of("a", "b", "c", "d", "e")) {
            FakeConnection crowd = new FakeConnection(name, 1);
            slots.enter(crowd);
            slots.onFirstBytes(crowd);
        }
        assertThat(events).containsExactly("a gives way", "b gives way", "c gives way");
    }

    @Test
    void aMembersAddressOutlastsClientsFromManyAddresses() {
        FakeConnection member = new FakeConnection("member", 1);
        members.add(member.from());
        slots.enter(member);
        for (int host = 2; host <= 5; host++) {
            slots.enter(new FakeConnection("client " + host, host));
        }
        assertThat(events).containsExactly("client 2 gives way", "client 3 gives way");
    }

    @Test
    void underOverloadTlsStartsWithMembersAndThenWithTheNewest() {
        List<FakeConnection> all =
                List.of(new FakeConnection("member", 1), new FakeConnection("old", 2), new FakeConnection("new", 2));
        members.add(all.get(0).from());
        all.forEach(slots::enter);
        all.forEach(slots::enqueue);
        assertThat(Stream.generate(slots::nextQueued).limit(4).toList())
                .containsExactly(all.get(0), all.get(2), all.get(1), null);
    }

    @Test
    void withoutOverloadTlsStartsWithTheOldest() {
        HandshakeSlots many = new HandshakeSlots(100, new DescriptorBudget(() -> null, () -> 0), members);
        List<FakeConnection> all = List.of(new FakeConnection("a"), new FakeConnection("b"), new FakeConnection("c"));
        all.forEach(many::enter);
        all.forEach(many::enqueue);
        assertThat(Stream.generate(many::nextQueued).limit(3).toList()).isEqualTo(all);
    }

    @Test
    void freedSlotIsReusedWithoutEviction() {
        FakeConnection a = new FakeConnection("a");
        slots.enter(a);
        slots.enter(new FakeConnection("b"));
        slots.enter(new FakeConnection("c"));
        slots.leave(a);
        slots.leave(a);
        slots.enter(new FakeConnection("d"));
        assertThat(events).isEmpty();
    }

    @Test
    void clearDismissesEveryPendingConnection() {
        slots.enter(new FakeConnection("a"));
        slots.enter(new FakeConnection("b"));
        slots.clear();
        assertThat(events).containsExactly("a is dismissed", "b is dismissed");
    }
}
