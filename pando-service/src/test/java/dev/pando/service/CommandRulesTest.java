package dev.pando.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import dev.pando.AccessRole;
import dev.pando.Codec;
import dev.pando.service.Bank.Deposit;
import dev.pando.service.Bank.Place;
import dev.pando.service.Bank.Withdraw;
import dev.pando.service.calls.CommandCodec;
import dev.pando.service.keys.KeyLimits;
import dev.pando.service.keys.RequestKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The roles and versions of commands, and commands of other releases. */
final class CommandRulesTest {
    private static final Deposit DEPOSIT = new Deposit("a", 5);

    private static Command<?> keyed(Command<?> command) {
        return new CommandCodec.Keyed(new RequestKey(new UUID(0, 0), 0, new KeyLimits(1, 1)), command);
    }

    @Test
    void roleAppliesToOneCommandWithOrWithoutAKey() {
        Codec<Command<?>> codec = Bank.SERVICE
                .requireRole(AccessRole.ADMIN, Deposit.class)
                .definition()
                .type()
                .commands();
        List<Command<?>> commands = List.of(DEPOSIT, keyed(DEPOSIT), new Withdraw("a", 1));
        assertThat(commands)
                .map(command -> codec.requiredRole(codec.encode(command), AccessRole.WRITE))
                .containsExactly(AccessRole.ADMIN, AccessRole.ADMIN, AccessRole.WRITE);
        assertThat(codec.auditAction(codec.encode(DEPOSIT))).isEqualTo("submit deposit");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.requiredRole("\1\3new{}".getBytes(UTF_8), AccessRole.WRITE));
    }

    @Test
    void commandNeedsTheHighestVersionThatItUses() {
        Service service = Bank.SERVICE.since(2, Deposit.class, Deposit::isLarge).since(1, Deposit.class);
        List<Command<?>> commands = List.of(new Withdraw("a", 1), DEPOSIT, keyed(new Deposit("a", 5_000)));
        assertThat(commands)
                .map(service.definition().type().commands()::requiredVersion)
                .containsExactly(0, 1, 2);
        assertThat(service.definition().type().version()).isEqualTo(2);
        assertThat(service.version(3).definition().type().version()).isEqualTo(3);
    }

    @Test
    void sinceDoesNotRaiseAStatedVersion() {
        assertThat(Bank.SERVICE
                        .version(1)
                        .since(2, Deposit.class)
                        .definition()
                        .type()
                        .version())
                .isEqualTo(1);
    }

    @Test
    void replayOfACommandFromBeforeItsVersionHaltsInsteadOfRejectingIt(@TempDir Path directory) {
        try (Replica replica = new Replica(Place.HEAP.handlers(Bank.SERVICE.since(1, Deposit.class)), directory)) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> replica.machine.apply(Replica.Context.at(0, 0), DEPOSIT))
                    .withMessageContaining("since version 1");
            assertThat(replica.machine.apply(Replica.Context.at(0, 1), DEPOSIT)).hasToString("Receipt[balance=5]");
        }
    }

    private static Codec<Command<?>> codecOf(Class<? extends Command<?>> deposit) {
        return Service.named("bank")
                .command("deposit", deposit)
                .definition()
                .type()
                .commands();
    }

    @Test
    void absentComponentsLeaveACommandAsItWas() {
        record Added(
                String account,
                long amount,
                Optional<String> note,
                OptionalInt fee,
                @Nullable String text) implements Command<Void> {}
        Added absent = new Added("a", 5, Optional.empty(), OptionalInt.empty(), null);
        Added present = new Added("a", 0, Optional.of(""), OptionalInt.of(0), "");
        Codec<Command<?>> codec = codecOf(Added.class);
        byte[] old = codecOf(Deposit.class).encode(DEPOSIT);
        assertThat(codec.decode(old)).isEqualTo(absent);
        assertThat(codec.encode(absent)).asString(UTF_8).isEqualTo(new String(old, UTF_8));
        assertThat(codec.decode(codec.encode(present))).isEqualTo(present);
    }

    @Test
    void renamedOrRemovedComponentMustBeStated() {
        record Unstated(long amount) implements Command<Void> {}
        record Renamed(@JsonProperty("account") String owner, long amount) implements Command<Void> {}
        @JsonIgnoreProperties("account")
        record Removed(long amount) implements Command<Void> {}
        byte[] old = codecOf(Deposit.class).encode(DEPOSIT);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codecOf(Unstated.class).decode(old));
        assertThat(codecOf(Renamed.class).decode(old)).isEqualTo(new Renamed("a", 5));
        assertThat(codecOf(Removed.class).decode(old)).isEqualTo(new Removed(5));
    }

    @Test
    void ownMapperEncodesCommands() {
        ObjectMapper mapper = new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.UPPER_CAMEL_CASE);
        Service service = Service.named("bank", mapper).command("w", Withdraw.class);
        assertThat(service.definition().type().commands().encode(new Withdraw("a", 1)))
                .asString(UTF_8)
                .contains("Account");
    }
}
