package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.Host;
import dev.pando.InvalidDataException;
import dev.pando.MachineContext;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Recovery;
import dev.pando.StateMachine;
import dev.pando.cli.support.PandoFacade;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code pando recover} on real data, without the flags that register the recipes. */
@Tag("real-clock")
@Tag("extended")
final class AdvancedRecoveryTest {
    private static final long ADVANCE = 1_000_000_000;
    private static final String ADVANCE_FLAG = "--advance-index=" + ADVANCE;
    private static final String POISON = "poison";
    private static final RaftOptions RECIPES =
            ReplicatedLock.register(ReplicatedMap.register(Raft.options(), "data"), "locks");

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private final Cli cli = new Cli(PandoFacade.PANDO);

    private Path data() {
        return dir.resolve("data");
    }

    private int recover(String... flags) {
        return cli.run(Stream.concat(Stream.of("recover", "--data", data().toString()), Stream.of(flags))
                .toArray(String[]::new));
    }

    private static void assertKeepsTheDataAndIssuesHighTokens(Member member) {
        ReplicatedMap map = ReplicatedMap.of(member, "data");
        assertThat(map.get("key")).isPresent();
        assertThat(map.put("key", new byte[2])).isGreaterThan(ADVANCE);
        assertThat(ReplicatedLock.of(member, "locks")
                        .tryLock("job", "me", Duration.ofMinutes(1))
                        .holder()
                        .token())
                .isGreaterThan(ADVANCE);
    }

    @Test
    void recipesIssueHigherTokensAfterARecovery() {
        String address = ports.address();
        try (Member member = RECIPES.dataDir(data()).start(address)) {
            ReplicatedMap.of(member, "data").put("key", new byte[1]);
        }

        assertThat(recover()).isZero();
        assertThat(cli.out()).contains("the first start skips indexes");
        assertThat(recover("--json", ADVANCE_FLAG)).isZero();
        assertThat(cli.out()).contains("\"needAdvance\":[\"data\",\"locks\"],\"advanceIndexBy\":1000000000");
        assertThat(recover("--give-up-old", "--yes")).isZero();

        try (Member member = RECIPES.dataDir(data()).resume(address)) {
            assertKeepsTheDataAndIssuesHighTokens(member);
        }
    }

    @Test
    void ownStateMachineBesideRecipesSeesHigherIndexesAfterARecovery() {
        MachineType<String, String> type = new MachineType<>("tenant", Codec.strings(), Codec.strings());
        RaftOptions application = RECIPES.machineInDirectory(type, Tenant::new).dataDir(data());
        String address = ports.address();
        try (Member member = application.start(address)) {
            ReplicatedMap.of(member, "data").put("key", new byte[1]);
            member.machine(type).submit("x");
        }

        assertThat(recover("--give-up-old", "--yes")).isZero();

        try (Member member = application.resume(address)) {
            assertThat(member.machine(type).submit("y")).isEqualTo("none/x none/y ");
            assertKeepsTheDataAndIssuesHighTokens(member);
        }
    }

    @Test
    void haltKeepsRecipesFromStartingWithOldTokensUnlessTheyAreAClone() {
        MachineType<String, String> type = new MachineType<>("tenant", Codec.strings(), Codec.strings());
        RaftOptions application = RECIPES.machineInDirectory(type, Tenant::new).dataDir(data());
        String address = ports.address();
        try (Member member = application.start(address)) {
            assertThatThrownBy(() -> member.machine(type).submit(POISON)).isInstanceOf(MachineHaltedException.class);
        }
        assertThat(recover("--give-up-old", "--yes")).isZero();

        assertThatThrownBy(() -> application.resume(address))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContainingAll("after its recovery", "Correct the state machine");

        assertThat(recover("--clone", "--yes")).isZero();
        application.resume(address).close();
    }

    @Test
    void rawLogAndANegativeNumberAreRejectedEvenInThePlan() {
        try (Member member = Raft.options().dataDir(data()).start(":0")) {
            member.log().append(new byte[1]);
        }

        assertThat(recover(ADVANCE_FLAG)).isOne();
        assertThat(cli.err()).contains("is a raw entry");
        assertThat(recover(ADVANCE_FLAG, "--yes")).isOne();
        assertThat(recover("--advance-index=-1", "--yes")).isEqualTo(2);
        assertThat(dir.resolve("data.before-recovery")).doesNotExist();
    }

    @Test
    void groupsThatAHostRecoversAreAdvanced() {
        String address = ports.address();
        String lost = ports.address();
        try (Host survivor = host(data(), address);
                Host other = host(dir.resolve("lost"), lost)) {
            ReplicatedMap.of(survivor.start("shared"), "data").put("key", new byte[1]);
            other.join("shared", address);
            survivor.start("alone");
        }

        assertThat(recover("--lost", lost)).isZero();
        assertThat(cli.out()).contains("skips indexes");
        assertThat(recover("--lost", lost, ADVANCE_FLAG)).isZero();
        assertThat(cli.out()).contains("skips at least 1000000000 indexes", "the others skip no index");
        assertThat(recover("--lost", lost, "--give-up-old", "--yes")).isZero();
        assertThat(recover("--lost", lost, ADVANCE_FLAG)).isZero();
        assertThat(cli.out()).contains("use --group NAME instead of --lost");

        try (Host survivor = host(data(), address)) {
            assertKeepsTheDataAndIssuesHighTokens(survivor.resume("shared"));
        }
    }

    /** Remembers the name of its group with each command. */
    private static final class Tenant implements StateMachine<String, String> {
        private final String group;
        private String state = "";

        Tenant(MachineContext context) {
            group = context.group().orElse("none");
        }

        @Override
        public String apply(CommandContext context, String command) {
            if (command.equals(POISON)) {
                throw new IllegalStateException("a bug");
            }
            state += group + "/" + command + " ";
            return state;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            out.write(state.getBytes(UTF_8));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            state = new String(in.readAllBytes(), UTF_8);
        }
    }

    @Test
    void stateMachineOfAReplicaKnowsItsGroupDuringTheReplay() throws IOException {
        MachineType<String, String> type = new MachineType<>("tenant", Codec.strings(), Codec.strings());
        RaftOptions application = Raft.options().machineInDirectory(type, Tenant::new);
        String address = ports.address();
        try (Host host = Raft.options().dataDir(data()).host(address, group -> application)) {
            host.start("acme").machine(type).submit("x");
        }

        try (Stream<Path> replicas = Files.list(data().resolve("replicas"));
                Recovery recovery =
                        application.dataDir(replicas.findFirst().orElseThrow()).recovery()) {
            recovery.advanceIndexBy(ADVANCE);
            recovery.run();
        }

        try (Host host = Raft.options().dataDir(data()).host(address, group -> application)) {
            assertThat(host.resume("acme").machine(type).submit("y")).isEqualTo("acme/x acme/y ");
        }
    }

    private static Host host(Path directory, String address) {
        return Raft.options()
                .dataDir(directory)
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .host(address, group -> RECIPES);
    }
}
