package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.Host;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.PandoFacade;
import dev.pando.testsupport.RealClock;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands that the CLI suggests for an alarm against real members and hosts. */
@Tag("slow")
@Tag("real-clock")
final class DivergedMembersTest {
    private static final MachineType<Long, Long> ACCOUNT = new MachineType<>("account", Codec.longs(), Codec.longs());

    private final Cli cli = new Cli(PandoFacade.PANDO);

    /** What the faulty member deducts from its next deposit. */
    private final AtomicLong fee = new AtomicLong(1);

    private final RaftOptions correct = options(new AtomicLong());
    private final RaftOptions faulty = options(fee);

    @Test
    void commandThatStatusSuggestsRepairsAnOutvotedMember() throws InterruptedException {
        try (Member a = correct.ephemeral().start("127.0.0.1:0");
                Member b = correct.ephemeral().join("127.0.0.1:0", a.self().address());
                Member c = faulty.ephemeral().join("127.0.0.1:0", a.self().address())) {
            String via = " --via " + b.self().address();
            a.machine(ACCOUNT).submit(100L);
            String command = awaitAlarm(
                    "status" + via, "pando replace-state " + c.self().id().brief());

            assertThat(run("dismiss-alarm" + via)).isOne();
            assertThat(run(command)).as(cli.err()).isZero();

            assertThat(cli.out()).contains(" is replaced\n", "do not continue the rollout");
            assertThat(c.machine(ACCOUNT).read(0L)).isEqualTo(100);
            assertThat(run("status --json --wait-to-stop " + a.self().address() + via))
                    .isZero();
            assertThat(Json.parse(cli.out()).get("alarms")).isEmpty();
        }
    }

    @Test
    void disputeOnHostsIsListedAndHoldsUpARestartUntilItIsSettled(@TempDir Path dir) throws InterruptedException {
        try (Host a = Raft.options().dataDir(dir.resolve("a")).host("127.0.0.1:0", group -> correct);
                Host b = Raft.options().dataDir(dir.resolve("b")).host("127.0.0.1:0", group -> faulty)) {
            String via = " --via " + a.address();
            Member first = a.start("g");
            Member second = b.join("g", List.of(a.address()));
            first.machine(ACCOUNT).submit(100L);
            awaitAlarm("status --group g" + via, "pando replace-state MEMBER --yes" + via + " --group g");

            assertThat(run("groups list" + via)).isZero();
            assertThat(cli.out()).containsPattern("g +trouble").contains("[results-disputed] g: ");
            try (CommandInBackground wait = inBackground("groups wait-to-stop " + a.address() + via)) {
                assertThat(wait.nextErrorLine()).contains("an operator (alarm in g)");
                String command = awaitCommand(wait, "pando replace-state " + b.address());

                assertThat(run(command)).as(cli.err()).isZero();

                assertThat(wait.exitCode()).isZero();
            }
            assertThat(second.machine(ACCOUNT).read(0L)).isEqualTo(100);
        }
    }

    /** Watches the status until it suggests a command that starts with the prefix, and returns its arguments. */
    private static String awaitAlarm(String status, String prefix) throws InterruptedException {
        try (CommandInBackground watch = inBackground(status + " --watch 100ms")) {
            String line = watch.nextLine();
            while (!line.contains("To settle it: " + prefix)) {
                line = watch.nextLine();
            }
            return line.substring(line.indexOf(prefix) + "pando ".length());
        }
    }

    private static String awaitCommand(CommandInBackground wait, String prefix) throws InterruptedException {
        String line = wait.nextErrorLine();
        while (!line.contains("is wrong: " + prefix)) {
            line = wait.nextErrorLine();
        }
        return line.substring(line.indexOf(prefix) + "pando ".length());
    }

    private static CommandInBackground inBackground(String command) {
        return new CommandInBackground(command.split(" ", -1));
    }

    private int run(String command) {
        return cli.run(command.split(" ", -1));
    }

    private static RaftOptions options(AtomicLong fee) {
        return Raft.options()
                .segmentBytes(256 << 10)
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .machine(ACCOUNT, () -> new Account(fee));
    }

    private static final class Account implements StateMachine<Long, Long> {
        private final AtomicLong fee;
        private long balance;

        Account(AtomicLong fee) {
            this.fee = fee;
        }

        @Override
        public Long apply(CommandContext context, Long deposit) {
            balance += deposit - fee.getAndSet(0);
            return balance;
        }

        @Override
        public Long query(Long unused) {
            return balance;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(balance);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            balance = new DataInputStream(in).readLong();
        }
    }
}
