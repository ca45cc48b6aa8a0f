package dev.pando.runtime.authorization;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.Change;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.core.membership.Server;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which packet types each kind of principal may send. */
final class RemotePrincipalTest {
    private static final MemberId MEMBER = new MemberId(1, 2);

    private static Hello hello(@Nullable MemberId sender, int maxEntryBytes) {
        return new Hello(1, 1, new ClusterId(3, 4), sender, null, maxEntryBytes, 0, 5, "", Descent.NONE);
    }

    /** Builds a packet whose fields are zero, null or the given flag. */
    private static Packet packet(Class<?> kind, boolean flag) throws ReflectiveOperationException {
        RecordComponent[] components = kind.getRecordComponents();
        Class<?>[] types =
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        Object[] values = Arrays.stream(types).map(type -> blank(type, flag)).toArray();
        Constructor<?> constructor = kind.getDeclaredConstructor(types);
        return (Packet) constructor.newInstance(values);
    }

    private static @Nullable Object blank(Class<?> type, boolean flag) {
        if (type == boolean.class) {
            return flag;
        }
        if (type == Reconfiguration.class) {
            return Reconfiguration.of();
        }
        return type == int.class ? (Object) 0 : type == long.class ? 0L : null;
    }

    private static Stream<Class<?>> records(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(RemotePrincipalTest::records)
                : Stream.of(type);
    }

    private static List<String> allowedPackets(RemotePrincipal caller, boolean flag)
            throws ReflectiveOperationException {
        List<String> names = new ArrayList<>();
        for (Class<?> kind : records(Packet.class).toList()) {
            if (caller.maySend(packet(kind, flag))) {
                names.add(kind.getSimpleName());
            }
        }
        return names;
    }

    @Test
    void clientMayNotSendMemberOnlyPackets() throws ReflectiveOperationException {
        RemotePrincipal client = RemotePrincipal.of(Hello.client(ClusterId.UNKNOWN));
        assertThat(client).isEqualTo(RemotePrincipal.CLIENT);
        assertThat(allowedPackets(client, false))
                .containsExactlyInAnyOrder(
                        "Append",
                        "OpenSession",
                        "CloseSession",
                        "Tail",
                        "TailCredit",
                        "TailCancel",
                        "ExportOpen",
                        "ExportRead",
                        "ExportEntries",
                        "Compact",
                        "Query",
                        "Leave",
                        "Skip",
                        "ForceSkip",
                        "PostponeDeadline",
                        "Retire",
                        "SettleAlarm",
                        "ReadIndex",
                        "Reconfigure",
                        "Transfer",
                        "Status");
        assertThat(allowedPackets(client, true)).doesNotContain("Append", "OpenSession", "CloseSession");
        assertThat(client.maySend(new Packet.OpenSession(1, 2, MEMBER, 0, false)))
                .isFalse();
        Server server = new Server(MEMBER, "nowhere:1");
        for (Change addition : List.of(new Change.AddLearner(server), new Change.AddReplica(server))) {
            assertThat(client.maySend(new Packet.Reconfigure(1, Reconfiguration.of(addition), false)))
                    .isFalse();
        }
    }

    @Test
    void nonMemberMaySendOnlyJoinAndRepairRequests() throws ReflectiveOperationException {
        assertThat(allowedPackets(RemotePrincipal.of(hello(null, 1)), false))
                .containsExactlyInAnyOrder("Join", "ReadStored", "TermQuery", "SnapshotQuery", "SnapshotRead");
    }

    @Test
    void memberMaySendPeerPacketsAndForwardedRequests() throws ReflectiveOperationException {
        RemotePrincipal member = RemotePrincipal.of(hello(MEMBER, 1));
        assertThat(member.member()).isEqualTo(MEMBER);
        assertThat(allowedPackets(member, true))
                .containsExactlyInAnyOrder(
                        "Raft",
                        "Append",
                        "OpenSession",
                        "CloseSession",
                        "Join",
                        "SnapshotQuery",
                        "SnapshotOffer",
                        "SnapshotRead",
                        "SnapshotPiece",
                        "Refused",
                        "Registered",
                        "Checksums",
                        "Quiesce",
                        "Quiesced",
                        "Wake",
                        "Retire",
                        "SettleAlarm",
                        "ReadIndex",
                        "Reconfigure",
                        "Transfer",
                        "Status");
    }
}
