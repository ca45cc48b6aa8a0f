package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.B;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.AccessDeniedException;
import dev.pando.AccessRole;
import dev.pando.Appended;
import dev.pando.Authorizer;
import dev.pando.Codec;
import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.client.ThreadlessClient;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.testsupport.Sweep;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests access control while the members' policies change and differ from each other. An anonymous client connects to a
 * follower in a cluster of three.
 *
 * <p>The state machines A and B, named "a" and "b", concatenate their commands and return the text so far. A grant is
 * the name of a state machine, or "*" for the whole group. At first every member grants only "a". No member ever grants
 * the role admin.
 */
@Tag("extended")
final class AccessTest {
    /** A request that starts with "#" needs the role admin, and "?" makes the codec fail. */
    private static final MachineType<String, String> A =
            new MachineType<>("a", Codec.strings().withRequiredRole(AccessTest::roleOf), Codec.strings(), "journal");

    /** Longer than the payload of any entry that Pando appends by itself. */
    private static final int MIN_PAYLOAD_BYTES = 500;

    /** How random commands begin: "a" is always permitted, "b" only at times, and "#" never. */
    private static final List<String> COMMAND_PREFIXES = List.of("a", "a", "b", "b", "#");

    private final List<SimulatedMachine> members = new ArrayList<>();

    /** For each member, the state machines on which it grants the role write. */
    private final List<Set<String>> grants = new ArrayList<>();

    private SimulatedCluster cluster;
    private SimulatedMachine clientHost;
    private ThreadlessClient client;

    private static AccessRole roleOf(String request, AccessRole usual) {
        if (request.equals("?")) {
            throw new IllegalStateException("The test's codec fails.");
        }
        return request.startsWith("#") ? AccessRole.ADMIN : usual;
    }

    /** A request that names no state machine is permitted to a caller with any grant. */
    private static boolean permits(Set<String> granted, AccessRole role, String name) {
        if (role == AccessRole.ADMIN) {
            return false;
        }
        return name.isEmpty() ? !granted.isEmpty() : granted.contains(name);
    }

    private void start(long seed, int level, List<MachineType<String, String>> types) {
        cluster = new SimulatedCluster(seed);
        members.clear();
        grants.clear();
        for (int i = 0; i < 3; i++) {
            Set<String> granted = new HashSet<>(Set.of("a"));
            Authorizer authorizer = (principal, role, group, name) -> permits(granted, role, name);
            SimulatedMachine machine = cluster.machine();
            machine.setHighestLevel(level);
            machine.tune(options -> JournalMachine.registering(types).apply(options.authorizer(authorizer)));
            MemberBootstrap.Intent intent = i == 0 ? MemberBootstrap.Intent.START : MemberBootstrap.Intent.JOIN;
            cluster.up(machine, intent, members.toArray(SimulatedMachine[]::new));
            members.add(machine);
            grants.add(granted);
        }
        List<String> follower = List.of(members.get(1).address());
        clientHost = cluster.machine();
        clientHost.startClient(
                (loop, transport) -> client = new ThreadlessClient(loop, transport, new SeededRandom(seed), follower));
    }

    private void start() {
        start(/* seed= */ 1, ProtocolLevel.HIGHEST, List.of(A, B));
    }

    private void grantOnly(String... names) {
        for (Set<String> granted : grants) {
            granted.clear();
            granted.addAll(List.of(names));
        }
    }

    private String textOf(MachineType<String, String> type) {
        return cluster.await(JournalMachine.read(members.get(0), type));
    }

    private Requester send(Packet... requests) {
        Requester requester = Requester.sendFrom(cluster.machine(), members.get(1), requests);
        cluster.runFor(500);
        return requester;
    }

    private void assertDenied(CompletableFuture<?> call, String text) {
        assertThat(cluster.failureOf(call))
                .isInstanceOf(AccessDeniedException.class)
                .hasMessageContaining(text);
    }

    @Test
    @Tag("slow")
    void deniedCommandsNeverApplyAndPermittedOnesApplyOnceUnderFaults() {
        for (int seed : Sweep.seeds(/* fullCount= */ 40, /* sampledCount= */ 4)) {
            start(seed, ProtocolLevel.HIGHEST, List.of(A, B));
            Map<String, CompletableFuture<String>> calls = new LinkedHashMap<>();
            for (int round = 0; round < 40; round++) {
                for (int i = cluster.random().nextInt(8); i > 0; i--) {
                    submitRandomCommand(calls);
                }
                runForARandomTime();
                disturb("b");
            }
            checkOutcomes(seed, calls);
        }
    }

    @Test
    @Tag("slow")
    void deniedRawAppendsNeverEnterTheLogAndAcknowledgedOnesDoOnceUnderFaults() {
        for (int seed : Sweep.seeds(/* fullCount= */ 40, /* sampledCount= */ 4)) {
            start(seed, ProtocolLevel.HIGHEST, List.of());
            grantOnly("a", "*");
            List<CompletableFuture<Appended>> calls = new ArrayList<>();
            for (int round = 0; round < 40; round++) {
                for (int i = cluster.random().nextInt(6); i > 0; i--) {
                    calls.add(client.append(new byte[MIN_PAYLOAD_BYTES + calls.size()]));
                }
                runForARandomTime();
                disturb("*");
            }
            checkLog(seed, calls);
        }
    }

    private void submitRandomCommand(Map<String, CompletableFuture<String>> calls) {
        int choice = cluster.random().nextInt(COMMAND_PREFIXES.size());
        String prefix = COMMAND_PREFIXES.get(choice);
        String command = prefix + calls.size() + ";";
        MachineType<String, String> target = prefix.equals("b") ? B : A;
        calls.put(command, client.submit(target, command));
    }

    /** Lets 1 to 512 ms pass. */
    private void runForARandomTime() {
        int exponent = cluster.random().nextInt(10);
        cluster.runFor(1L << exponent);
    }

    /** Waits for a call, and returns its exception, or null if it has succeeded. */
    private Throwable awaitFailureOrNull(CompletableFuture<?> call) {
        return cluster.await(call.handle((result, thrown) -> thrown));
    }

    /**
     * Checks that the log holds each acknowledged append and no denied one. The payload of call number i has
     * {@code MIN_PAYLOAD_BYTES + i} bytes, which identifies its entry.
     */
    private void checkLog(int seed, List<CompletableFuture<Appended>> calls) {
        List<Throwable> failures = new ArrayList<>();
        for (CompletableFuture<Appended> call : calls) {
            failures.add(awaitFailureOrNull(call));
        }
        cluster.runFor(10_000);
        Map<Integer, Long> indexByCall = cluster.readAll(members.get(0)).stream()
                .filter(entry -> entry.payload().length >= MIN_PAYLOAD_BYTES)
                .collect(Collectors.toMap(entry -> entry.payload().length - MIN_PAYLOAD_BYTES, entry -> entry.index()));
        for (int i = 0; i < calls.size(); i++) {
            Throwable failure = failures.get(i);
            if (failure == null) {
                assertThat(indexByCall)
                        .as("seed %d", seed)
                        .containsEntry(i, calls.get(i).join().index());
            } else if (!(failure instanceof OutcomeUnknownException)) {
                assertThat(failure).as("seed %d", seed).isInstanceOf(AccessDeniedException.class);
                assertThat(indexByCall).as("seed %d", seed).doesNotContainKey(i);
            }
        }
    }

    /** Picks a random member, and changes this grant on it, crashes it, pauses it or disconnects the client. */
    private void disturb(String grant) {
        int chosen = cluster.random().nextInt(members.size());
        SimulatedMachine member = members.get(chosen);
        switch (cluster.random().nextInt(8)) {
            case 0, 1 -> grants.get(chosen).add(grant);
            case 2, 3 -> grants.get(chosen).remove(grant);
            case 4 -> {
                member.crash();
                cluster.up(member, MemberBootstrap.Intent.RESUME);
            }
            case 5 -> member.pauseFor(TimeUnit.MILLISECONDS.toNanos(1_500));
            default -> cluster.network().breakConnections(clientHost.host(), member.host());
        }
    }

    /** No outcome may be unknown, and each journal must hold exactly the commands that succeeded, in order. */
    private void checkOutcomes(int seed, Map<String, CompletableFuture<String>> calls) {
        StringBuilder ofA = new StringBuilder();
        StringBuilder ofB = new StringBuilder();
        calls.forEach((command, call) -> {
            Throwable failure = awaitFailureOrNull(call);
            if (failure == null) {
                StringBuilder journal = command.startsWith("b") ? ofB : ofA;
                journal.append(command);
                assertThat(call.join()).as("seed %d", seed).isEqualTo(journal.toString());
            } else {
                assertThat(failure).as("seed %d: %s", seed, command).isInstanceOf(AccessDeniedException.class);
                assertThat(command).as("seed %d", seed).doesNotStartWith("a");
            }
        });
        assertThat(textOf(A)).as("seed %d", seed).isEqualTo(ofA.toString()).doesNotContain("#");
        assertThat(textOf(B)).as("seed %d", seed).isEqualTo(ofB.toString());
    }

    @Test
    void deniedCommandsInABatchFailAloneAtEveryProtocolLevel() {
        for (int level = ProtocolLevel.BASELINE; level <= ProtocolLevel.HIGHEST; level++) {
            start(/* seed= */ 1, level, List.of(A, B));
            CompletableFuture<String> first = client.submit(A, "1");
            List<CompletableFuture<String>> denied =
                    List.of(client.submit(A, "#"), client.submit(A, "?"), client.submit(B, "x"), client.submit(A, "#"));
            CompletableFuture<String> last = client.submit(A, "2");

            assertThat(cluster.await(first)).isEqualTo("1");
            assertThat(cluster.await(last)).isEqualTo("12");
            for (CompletableFuture<String> call : denied) {
                assertThat(cluster.failureOf(call))
                        .isExactlyInstanceOf(AccessDeniedException.class)
                        .hasMessageContaining("Access denied");
            }
            assertThat(textOf(B)).isEmpty();
        }
    }

    @Test
    void thousandsOfDeniedCommandsDelayAPermittedOneOnlyBriefly() {
        start();

        // One command in 100 goes to A and is permitted. The other 1,980 are denied.
        List<CompletableFuture<String>> calls = IntStream.range(0, 2_000)
                .mapToObj(i -> client.submit(i % 100 == 0 ? A : B, "x"))
                .toList();

        assertThat(cluster.millisUntil(client.submit(A, "1"))).isLessThan(3_000);
        assertThat(calls)
                .filteredOn(CompletableFuture::isCompletedExceptionally)
                .hasSize(1_980);
    }

    private CompletableFuture<String> submitAndLoseTheResponse() {
        start();
        cluster.await(client.submit(A, "1"));
        cluster.network().cut(members.get(1).host(), clientHost.host());
        CompletableFuture<String> call = client.submit(A, "2");
        cluster.runFor(200);
        return call;
    }

    @Test
    void deniedRetryOfAnAcceptedCommandGetsItsResult() {
        CompletableFuture<String> call = submitAndLoseTheResponse();
        grantOnly("b");

        assertThat(cluster.await(call)).isEqualTo("12");
    }

    @Test
    void deniedRetryIsInDoubtIfTheCallerHasNoRoleLeft() {
        CompletableFuture<String> call = submitAndLoseTheResponse();
        grantOnly();

        assertThat(cluster.failureOf(call)).isInstanceOf(OutcomeUnknownException.class);
        assertDenied(client.submit(A, "3"), "'write'");
        assertThat(textOf(A)).isEqualTo("12");
    }

    @Test
    void rawAppendNeedsTheWholeGroup() {
        start(/* seed= */ 1, ProtocolLevel.HIGHEST, List.of());
        assertDenied(client.append(new byte[1]), "'write' on */*");

        grantOnly("*");
        assertThat(cluster.await(client.append(new byte[1])).index()).isPositive();
    }

    @Test
    void queriesNeedTheRoleThatTheCodecStates() {
        start();

        assertThat(cluster.await(client.read(A, "", Consistency.LOCAL))).isEmpty();
        assertDenied(client.read(A, "#", Consistency.LOCAL), "'admin' on */a");
        assertDenied(client.read(A, "?", Consistency.LOCAL), "codec");
        assertDenied(client.read(B, "", Consistency.LOCAL), "'read' on */b");
    }

    /** A request has both the id and the name of its state machine. A permitted name must not unlock another id. */
    @Test
    void theIdSelectsTheStateMachineThatIsAuthorized() {
        start();
        Packet.MachineRef permittedName = new Packet.MachineRef("a", "");
        long session = 7;
        long opened = 1;
        long sequence = 1;
        boolean forwarded = false;
        int rawLogId = 0;
        List<byte[]> payloads = List.of(new byte[Long.BYTES]);

        Requester requester = send(
                new Packet.Append(session, opened, sequence, forwarded, B.id(), payloads, permittedName),
                new Packet.Append(session, opened, sequence, forwarded, B.id(), payloads),
                new Packet.Append(session, opened, sequence, forwarded, rawLogId, payloads, permittedName),
                new Packet.Append(
                        session, opened, sequence, forwarded, OperatorEntries.MACHINE, payloads, permittedName));

        assertThat(requester.responses())
                .extracting(
                        response -> ((Packet.AppendRefused) response).refusal().code())
                .isEqualTo(Collections.nCopies(4, Packet.Refusal.Code.DENIED));
    }

    @Test
    void permittedButUnknownStateMachineIsReportedAsUnknown() {
        start();
        grantOnly("typo");

        assertThat(cluster.failureOf(client.submit(JournalMachine.type("typo", ""), "x")))
                .isExactlyInstanceOf(NotDoneException.class)
                .hasMessageContaining("no state machine 'typo'");
    }

    @Test
    void withdrawalEndsTailsAndExportsWithoutAQuorum() {
        start();
        grantOnly("*", "a");
        long tailId = 5;
        long exportId = 6;
        Requester requester = send(
                new Packet.Tail(tailId, /* fromIndex= */ 1, /* follow= */ true, /* creditBytes= */ 1 << 20),
                new Packet.ExportOpen(exportId, /* forBackup= */ true));
        requester.responses().clear();
        cluster.cutOff(members.get(1), List.of(members.get(0), members.get(2)));

        grantOnly("a");
        // A changed policy applies within two refreshes, which are 1 s apart.
        cluster.runFor(2_000);
        assertThat(requester.responses())
                .extracting(response -> ((Packet.Refused) response).requestId())
                .containsExactly(tailId, exportId);

        cluster.network().healAll();
        cluster.await(client.submit(A, "1"));
        cluster.runFor(5_000);
        assertThat(requester.responses()).hasSize(2);
        assertThat(requester.isClosed()).isFalse();
    }
}
