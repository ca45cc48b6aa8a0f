package dev.pando.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.AccessDeniedException;
import dev.pando.AccessRole;
import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.service.Counters.Declined;
import dev.pando.service.calls.DeclaredJson;
import dev.pando.service.calls.RequestKeying;
import dev.pando.service.tools.BuiltIn;
import dev.pando.service.tools.JsonCalls;
import dev.pando.service.tools.RemoteService;
import dev.pando.service.values.InvalidJsonException;
import dev.pando.testsupport.RealClock;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a retry with an idempotency key gets the first attempt's outcome, even from a member whose release can no
 * longer decode or admit the command.
 */
@Tag("extended")
@Tag("real-clock")
final class KeyedRetriesTest {
    private static final Table<String, Long> PAID = Table.of("paid", String.class, Long.class);
    private static final Service BASE = Service.named("bank").error("declined", Declined.class);
    private static final Service FIRST = BASE.command("pay", Pay.class);
    private static final Pay RENT = new Pay(new BigDecimal("1.50"), Optional.of("rent"));
    private static final Pay DECLINED = new Pay(BigDecimal.ZERO, Optional.of("rent"));
    private static final String RENT_JSON = "{\"note\": \"rent\", \"amount\": 1.50}";

    @TempDir
    Path directory;

    record Pay(BigDecimal amount, Optional<String> note) implements Command<String> {}

    record PayWithoutNote(BigDecimal amount) implements Command<String> {}

    record StrictPay(BigDecimal amount, Optional<String> note) implements Command<String> {
        StrictPay {
            if (note.isPresent()) {
                throw new IllegalArgumentException("notes are no longer allowed");
            }
        }
    }

    record Other() implements Command<String> {}

    static final class Ledger {
        long payments;
    }

    private static String receiptOf(Object command) {
        if (command.equals(DECLINED)) {
            throw new Declined("nothing to pay");
        }
        return "receipt";
    }

    private <C extends Command<String>> RaftOptions options(boolean isTransactional, Service release, Class<C> type) {
        Handlers<?, ?> handlers = isTransactional
                ? release.transactional(Tables.onHeap(PAID)).onCommand(type, (tx, command) -> receiptOf(command))
                : release.onHeap(Ledger::new).onCommand(type, (ledger, command) -> receiptOf(command));
        return handlers.register(Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT))
                .dataDir(directory)
                .segmentBytes(1 << 20);
    }

    /** Applies a payment and a declined one, and leaves neither in the log. */
    private void payWithFirstRelease(boolean isTransactional) {
        try (Member member = options(isTransactional, FIRST, Pay.class).start("127.0.0.1:0")) {
            FIRST.of(member).withKey("rent").submit(RENT);
            assertThatThrownBy(() -> FIRST.of(member).withKey("declined").submit(DECLINED))
                    .isInstanceOf(Declined.class);
            member.compactAsync().join();
        }
    }

    private static void assertRetriesGetFirstOutcomes(ServiceClient bank) {
        assertThat(bank.withKey("rent").submit(RENT)).isEqualTo("receipt");
        assertThat(bank.withKey("rent").submitAsync(RENT).join()).isEqualTo("receipt");
        assertThatThrownBy(() -> bank.withKey("declined").submit(DECLINED)).isInstanceOf(Declined.class);
        assertThatThrownBy(() -> bank.withKey("new").submit(RENT)).isInstanceOf(NotDoneException.class);
        assertThatThrownBy(() -> bank.withKey("new").submitAsync(RENT).join())
                .hasCauseInstanceOf(NotDoneException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void clientGetsTheFirstOutcomeFromAReleaseThatCannotDecodeTheCommand(boolean isTransactional) {
        payWithFirstRelease(isTransactional);
        List<RaftOptions> releases = new ArrayList<>(List.of(
                options(isTransactional, BASE.command("pay", PayWithoutNote.class), PayWithoutNote.class),
                options(isTransactional, BASE.command("pay", StrictPay.class), StrictPay.class)));
        RaftOptions withoutCommand = options(isTransactional, BASE.command("other", Other.class), Other.class);
        releases.add(withoutCommand);
        releases.add(withoutCommand.authorizer((principal, role, group, machine) -> role != AccessRole.ADMIN));

        for (RaftOptions release : releases) {
            try (Member member = release.resume("127.0.0.1:0");
                    PandoClient client = PandoClient.connect(member.self().address())) {
                assertRetriesGetFirstOutcomes(FIRST.of(client));
            }
        }
    }

    @Test
    void transactionalLeaderRespondsToARetryWithoutDecodingIt() {
        payWithFirstRelease(/* isTransactional= */ true);
        byte[] retry = FIRST.definition()
                .type()
                .commands()
                .encode(RequestKeying.of("rent")
                        .apply(
                                FIRST.definition(),
                                FIRST.definition().declarations().request(Pay.class),
                                RENT));
        MachineType<byte[], byte[]> raw = new MachineType<>("bank", Codec.bytes(), Codec.bytes(), RemoteService.KIND);

        try (Member member = options(/* isTransactional= */ true, BASE.command("other", Other.class), Other.class)
                        .resume("127.0.0.1:0");
                PandoClient client = PandoClient.connect(member.self().address())) {
            assertThat(client.machine(raw).submit(retry)).asString(UTF_8).contains("receipt");

            retry[2] = '@';
            assertThatThrownBy(() -> client.machine(raw).submit(retry)).isInstanceOf(NotDoneException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void callerGetsTheFirstOutcomeOfACommandWhoseVersionIsNotActive(boolean isTransactional) {
        try (Member member = options(isTransactional, FIRST, Pay.class).start("127.0.0.1:0");
                PandoClient client = PandoClient.connect(member.self().address())) {
            FIRST.of(member).withKey("rent").submit(RENT);
            assertThatThrownBy(() -> FIRST.of(member).withKey("declined").submit(DECLINED))
                    .isInstanceOf(Declined.class);

            assertRetriesGetFirstOutcomes(FIRST.since(2, Pay.class).of(client));
        }
    }

    @Test
    void callerWithoutTheCommandsRoleDoesNotGetItsOutcome() {
        payWithFirstRelease(/* isTransactional= */ true);
        RaftOptions guarded = options(
                        /* isTransactional= */ true, FIRST.requireRole(AccessRole.ADMIN, Pay.class), Pay.class)
                .authorizer((principal, role, group, machine) -> role != AccessRole.ADMIN);

        try (Member member = guarded.resume("127.0.0.1:0");
                PandoClient client = PandoClient.connect(member.self().address())) {
            assertThatThrownBy(() -> FIRST.of(client).withKey("rent").submit(RENT))
                    .isInstanceOf(AccessDeniedException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void jsonThatTheReleaseRejectsGetsTheFirstOutcomeOnlyIfItIsTheSameCommand(boolean isTransactional) {
        payWithFirstRelease(isTransactional);
        Service release = BASE.command("pay", PayWithoutNote.class);

        try (Member member =
                        options(isTransactional, release, PayWithoutNote.class).resume("127.0.0.1:0");
                PandoClient client = PandoClient.connect(member.self().address())) {
            JsonCalls calls = new DeclaredJson(release.definition()).on(member);
            byte[] rent = RENT_JSON.getBytes(UTF_8);
            assertThat(calls.submit("pay", rent, "rent", null).join().value().asText())
                    .isEqualTo("receipt");
            assertThatThrownBy(calls.submit("pay", rent, "new", null)::join)
                    .hasCauseInstanceOf(InvalidJsonException.class);
            assertThatThrownBy(calls.submit("pay", "{".getBytes(UTF_8), "rent", null)::join)
                    .hasCauseInstanceOf(InvalidJsonException.class);
            assertThatThrownBy(calls.submit("pay", rent, "declined", null)::join)
                    .hasCauseInstanceOf(OutcomeUnknownException.class);

            BuiltIn.Unprepared typed = new BuiltIn.Unprepared("pay", RENT_JSON, "rent");
            RemoteService remote = new RemoteService(client, "bank");
            assertThat(remote.firstReply(typed, new IllegalArgumentException())
                            .value()
                            .asText())
                    .isEqualTo("receipt");
        }
    }
}
