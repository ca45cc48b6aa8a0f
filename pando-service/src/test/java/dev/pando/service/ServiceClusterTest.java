package dev.pando.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.Codec;
import dev.pando.CommandRejectedException;
import dev.pando.EntryTooLargeException;
import dev.pando.Machine;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.service.Bank.Balance;
import dev.pando.service.Bank.Deposit;
import dev.pando.service.Bank.Overdrawn;
import dev.pando.service.Bank.Place;
import dev.pando.service.Bank.Receipt;
import dev.pando.service.Bank.Withdraw;
import dev.pando.testkit.TestCluster;
import dev.pando.testsupport.RealClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Calls a service on real members, through a member and through a client. */
@Tag("slow")
@Tag("real-clock")
final class ServiceClusterTest {
    private static RaftOptions options(Handlers<?, ?> handlers) {
        return handlers.register(Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT));
    }

    private static List<ServiceClient> memberAndClient(Service service, TestCluster cluster) {
        return List.of(service.of(cluster.member(cluster.members().size() - 1)), service.of(cluster.newClient()));
    }

    @ParameterizedTest
    @EnumSource
    void resultsAndErrorsAreAlikeOnAMemberAndAClient(Place place) {
        try (TestCluster cluster = TestCluster.start(options(place.handlers()))) {
            for (ServiceClient bank : memberAndClient(Bank.SERVICE, cluster)) {
                String account = UUID.randomUUID().toString();
                assertThat(bank.read(new Balance(account))).isEmpty();
                assertThat(bank.submit(new Deposit(account, 5))).isEqualTo(new Receipt(5));
                assertThat(bank.submitAsync(new Withdraw(account, 2)).join()).isEqualTo(new Receipt(3));
                assertThat(bank.readAsync(new Balance(account)).join()).contains(3L);

                List<Throwable> errors = List.of(
                        catchThrowable(() -> bank.submit(new Withdraw(account, 10))),
                        catchThrowable(() -> bank.read(new Bank.Cover(account, 10))),
                        bank.submitAsync(new Withdraw(account, 10))
                                .handle((none, error) -> error)
                                .join());
                assertThat(errors)
                        .allSatisfy(error -> assertThat(error)
                                .isExactlyInstanceOf(Overdrawn.class)
                                .hasMessage(account + " has only 3.")
                                .hasFieldOrPropertyWithValue("account", account)
                                .hasFieldOrPropertyWithValue("missing", 7L));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void waitsEndWhenACommandOrADeadlineMeetsTheCondition(Place place) {
        Balance timed = new Balance("timed");
        try (TestCluster cluster = TestCluster.start(2, options(place.handlers()))) {
            for (ServiceClient bank : memberAndClient(Bank.SERVICE, cluster)) {
                var three = bank.awaitAsync(timed, Optional.of(3L)::equals);
                IntStream.range(0, 3).forEach(i -> bank.submit(new Deposit("timed", 1)));
                assertThat(three.join()).contains(3L);
                assertThat(bank.await(timed, Optional::isEmpty, Duration.ofMillis(20)))
                        .isEmpty();

                bank.submit(new Bank.ClearAfter(Duration.ofMillis(50)));
                assertThat(bank.await(timed, Optional.of(0L)::equals)).contains(0L);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void keyedCommandTakesEffectOnceThroughAnyMemberAndAcrossRestarts(Place place) {
        RaftOptions options = options(place.handlers());
        try (TestCluster cluster = TestCluster.start(options)) {
            List<CompletableFuture<Receipt>> racing = cluster.members().stream()
                    .map(member -> Bank.SERVICE.of(member).withKey("k").submitAsync(new Deposit("a", 5)))
                    .toList();
            assertThat(racing).map(CompletableFuture::join).containsOnly(new Receipt(5));
            ServiceClient client = Bank.SERVICE.of(cluster.newClient());
            assertThatThrownBy(() -> client.withKey("w").submit(new Withdraw("a", 6)))
                    .isInstanceOf(Overdrawn.class);
            client.submit(new Deposit("a", 10));

            Member follower = cluster.member(2);
            assertThat(Bank.SERVICE.of(follower).read(new Balance("a"))).contains(15L);
            follower.compactAsync().join();
            cluster.crash(follower);
            for (ServiceClient bank : List.of(client, Bank.SERVICE.of(cluster.restart(follower)))) {
                assertThat(bank.withKey("k").submit(new Deposit("a", 5))).isEqualTo(new Receipt(5));
                assertThatThrownBy(() -> bank.withKey("w").submit(new Withdraw("a", 6)))
                        .hasMessage("a has only 5.");
                assertThatThrownBy(() -> bank.withKey("k").submit(new Withdraw("a", 5)))
                        .isInstanceOf(CommandRejectedException.class)
                        .hasMessageContaining("different command");
                assertThat(bank.read(new Balance("a"))).contains(15L);
            }
            assertThat(client.withKey("t", "body").submit(new Deposit("b", 1))).isEqualTo(new Receipt(1));
            assertThat(client.withKey("t", "body").submit(new Deposit("b", 2))).isEqualTo(new Receipt(1));
        }
    }

    record Unknown() implements Command<Void> {}

    record NotedDeposit(String account, long amount, Optional<String> note) implements Command<Receipt> {}

    @Test
    void malformedUnknownOrOversizedCommandFailsOnlyItsCall() {
        Service newer = Service.named("bank").command("unknown", Unknown.class).command("deposit", NotedDeposit.class);
        try (TestCluster cluster = TestCluster.start(2, options(Place.HEAP.handlers()))) {
            for (ServiceClient bank : memberAndClient(Bank.SERVICE, cluster)) {
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> bank.submit(new Unknown()))
                        .withMessageContaining("does not declare");
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> bank.submit(new Deposit(null, 1)))
                        .withMessageContaining("Deposit.account is null");
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> bank.withKey(null))
                        .withMessageContaining("missing");
                assertThat(bank.submitAsync(new Unknown())).isCompletedExceptionally();
                assertThatThrownBy(() -> bank.submit(new Deposit("x".repeat(2 << 20), 1)))
                        .isInstanceOf(EntryTooLargeException.class);
            }
            ServiceClient bank = newer.of(cluster.newClient());
            assertNotDone(() -> bank.submit(new Unknown()), "has no command 'unknown'");
            assertNotDone(() -> bank.submit(new NotedDeposit("a", 1, Optional.of("rent"))), "no component 'note'");
            assertNotDone(() -> bank.submit(new NotedDeposit("a", -1, Optional.empty())), "must be positive");
            Machine<String, String> raw =
                    cluster.newClient().machine(new MachineType<>("bank", Codec.strings(), Codec.strings(), "service"));
            for (String bytes : List.of(
                    "",
                    "{}",
                    "\1\7dep",
                    "\2\7deposit{}",
                    "\1\7depositnull",
                    "\1\7balance{}",
                    "\1\7deposit{",
                    "\1\7deposit{\"amount\":1}")) {
                assertNotDone(() -> raw.submit(bytes), "cannot decode");
            }
            assertThat(bank.submit(new NotedDeposit("a", 1, Optional.empty()))).isEqualTo(new Receipt(1));
        }
    }

    private static void assertNotDone(Runnable call, String reason) {
        assertThatThrownBy(call::run).isInstanceOf(NotDoneException.class).hasMessageContaining(reason);
    }

    @Test
    void newCommandIsRejectedUntilAllMembersRunItsVersion() {
        Service next = Bank.SERVICE.command("new", Unknown.class).since(1, Unknown.class);
        RaftOptions upgraded = options(Place.HEAP.handlers(next).onVoidCommand(Unknown.class, (bank, command) -> {}));
        try (TestCluster cluster = TestCluster.start(options(Place.HEAP.handlers()))) {
            ServiceClient bank = next.of(cluster.restart(cluster.member(2), upgraded));
            assertNotDone(() -> bank.submit(new Unknown()), "version 1");
            assertThat(bank.submit(new Deposit("a", 1))).isEqualTo(new Receipt(1));
        }
        try (TestCluster cluster = TestCluster.start(1, upgraded)) {
            assertThat(next.of(cluster.member(0)).submit(new Unknown())).isNull();
        }
    }

    record Add(String word) implements Command<List<String>> {}

    record All() implements Query<List<String>> {}

    record Words(List<String> all) {}

    @Test
    void callerOnAMemberGetsACopyOfAReturnedPartOfTheState() {
        Service service = Service.named("words").command("add", Add.class).query("all", All.class);
        Handlers<Words, Words> handlers = service.onHeap(() -> new Words(new ArrayList<>()))
                .onQuery(All.class, (words, all) -> words.all())
                .onCommand(Add.class, (words, add) -> {
                    words.all().add(add.word());
                    return words.all();
                });
        try (TestCluster cluster = TestCluster.start(1, options(handlers))) {
            ServiceClient words = service.of(cluster.member(0));
            List<String> first = words.submit(new Add("a"));
            words.read(new All()).clear();
            assertThat(words.submit(new Add("b"))).containsExactly("a", "b");
            assertThat(first).containsExactly("a");
        }
    }

    @Test
    void messagesNameTheRemedyInTermsOfTheService() {
        Service service = Bank.SERVICE.command("buggy", Unknown.class);
        Handlers<?, ?> handlers = Place.HEAP.handlers(service).onVoidCommand(Unknown.class, (bank, command) -> {
            throw new ArithmeticException("oops");
        });
        try (TestCluster cluster = TestCluster.start(2, options(handlers))) {
            Member leader = cluster.awaitLeader();
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Bank.SERVICE.of(leader))
                    .withMessageContaining("Handlers.register");
            ServiceClient bank = service.of(leader);
            assertThatThrownBy(() -> bank.submit(new Unknown()))
                    .isInstanceOf(MachineHaltedException.class)
                    .hasMessageContainingAll("command 'buggy'", "ArithmeticException: oops", "Service.error");
        }
    }

    @Test
    void unknownOutcomeOfAKeyedCommandSaysThatARetryIsSafe() {
        CountDownLatch release = new CountDownLatch(1);
        Service service = Bank.SERVICE.command("slow", Unknown.class);
        Thread caller = Thread.currentThread();
        Handlers<?, ?> handlers = Place.HEAP.handlers(service).onVoidCommand(Unknown.class, (bank, command) -> {
            caller.interrupt();
            release.await();
        });
        try (TestCluster cluster = TestCluster.start(1, options(handlers))) {
            ServiceClient keyed = service.of(cluster.member(0)).withKey("k");
            Throwable failure = catchThrowable(() -> keyed.submit(new Unknown()));
            Thread.interrupted();
            release.countDown();

            assertThat(failure).isInstanceOf(OutcomeUnknownException.class).hasMessageContaining("same request key");
        }
    }

    @Test
    void waitingForAFutureInAHandlerFailsInsteadOfBlockingTheMember() {
        AtomicReference<CompletableFuture<?>> pending = new AtomicReference<>();
        Service service = Bank.SERVICE.query("all", All.class);
        Handlers<?, ?> handlers = Place.HEAP
                .handlers(service)
                .onQuery(All.class, (bank, all) -> List.of("" + pending.get().join()));
        try (TestCluster cluster = TestCluster.start(1, options(handlers))) {
            ServiceClient bank = service.of(cluster.member(0));
            pending.set(bank.awaitAsync(new Balance("a"), Optional::isPresent));

            assertThatThrownBy(() -> bank.read(new All())).isInstanceOf(IllegalStateException.class);
        }
    }
}
