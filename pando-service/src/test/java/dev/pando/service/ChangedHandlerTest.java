package dev.pando.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Host;
import dev.pando.MachineHaltedException;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.testsupport.ChildJvm;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that a changed handler cannot silently alter past results when the log is replayed. A new release of an {@code
 * onHeap} service raises a fee from 10 to 25 without declaring a new version. The files are real.
 */
@Tag("extended")
@Tag("real-clock")
final class ChangedHandlerTest {
    private static final Service SERVICE =
            Service.named("account").command("pay", Pay.class).query("balance", Balance.class);

    private static final long OLD_FEE = 10;
    private static final long NEW_FEE = 25;

    @TempDir
    private Path dir;

    record Pay(long cents) implements Command<Long> {}

    record Balance() implements Query<Long> {}

    static final class Account {
        long cents = 1_000;
    }

    enum Deployment {
        MEMBER {
            @Override
            void run(Path dir, long fee, Consumer<ServiceClient> work) {
                try (Member member = options(fee).dataDir(dir).start("127.0.0.1:0")) {
                    work.accept(SERVICE.of(member));
                }
            }
        },
        GROUP_ON_A_HOST {
            @Override
            void run(Path dir, long fee, Consumer<ServiceClient> work) {
                try (Host host = Raft.options().dataDir(dir).host("127.0.0.1:0", group -> options(fee))) {
                    work.accept(SERVICE.of(host.groups().isEmpty() ? host.start("a") : host.resume("a")));
                }
            }
        };

        /** Starts or resumes the service, uses it, and stops it gracefully. */
        abstract void run(Path dir, long fee, Consumer<ServiceClient> work);
    }

    /** Pays, and ends its process without closing anything. */
    static final class Payer {
        public static void main(String[] arguments) {
            Deployment.valueOf(arguments[0]).run(Path.of(arguments[1]), OLD_FEE, account -> {
                System.out.println("paid " + account.submit(new Pay(100)));
                Runtime.getRuntime().halt(0);
            });
        }
    }

    private static RaftOptions options(long fee) {
        return SERVICE.onHeap(Account::new)
                .onCommand(Pay.class, (account, pay) -> account.cents -= pay.cents() + fee)
                .onQuery(Balance.class, (account, query) -> account.cents)
                .register(Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT));
    }

    private static void assertOldBalance(ServiceClient account) {
        assertThat(account.read(new Balance())).isEqualTo(1_000 - 100 - OLD_FEE);
    }

    @ParameterizedTest
    @EnumSource
    void paymentKeepsItsFeeAfterAGracefulStop(Deployment deployment) {
        deployment.run(dir, OLD_FEE, account -> account.submit(new Pay(100)));

        deployment.run(dir, NEW_FEE, ChangedHandlerTest::assertOldBalance);
    }

    @Test
    void paymentKeepsItsFeeWhenTheNewReleaseRestoresABackup() throws IOException {
        Path backup = dir.resolve("backup");
        try (Member member = options(OLD_FEE).dataDir(dir.resolve("old")).start("127.0.0.1:0");
                PandoClient client = PandoClient.connect(member.self().address())) {
            SERVICE.of(member).submit(new Pay(100));
            client.backup(backup);
            assertThat(member.log().firstIndex()).isOne();
        }

        try (Member restored = options(NEW_FEE).dataDir(dir.resolve("new")).restore("127.0.0.1:0", backup)) {
            assertOldBalance(SERVICE.of(restored));
        }
    }

    @ParameterizedTest
    @EnumSource
    void newReleaseHaltsAfterACrashUntilTheOldOneHasRun(Deployment deployment)
            throws IOException, InterruptedException {
        try (ChildJvm payer = ChildJvm.start(List.of(), Payer.class, deployment.name(), dir.toString())) {
            assertThat(payer.remainingOutput()).contains("paid 890");
            assertThat(payer.exitCode()).isZero();
        }

        deployment.run(
                dir,
                NEW_FEE,
                account -> assertThatThrownBy(() -> account.read(new Balance()))
                        .isInstanceOf(MachineHaltedException.class)
                        .hasMessageContainingAll(
                                "replay has changed", "the release of your application that ran before"));

        deployment.run(dir, OLD_FEE, ChangedHandlerTest::assertOldBalance);
        deployment.run(dir, NEW_FEE, ChangedHandlerTest::assertOldBalance);
    }
}
