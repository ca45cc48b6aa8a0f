package dev.pando.campaigns.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.HostedGroup;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.storage.directory.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica that its group has admitted, but whose join was given up before it had caught up. */
@Tag("extended")
final class UnfinishedJoinTest {
    private final HostScenario s = HostScenario.of(3, 1);
    private final SimulatedHost a = s.host(0);
    private final SimulatedHost c = s.host(2);
    private final List<String> via = List.of(a.address());

    /** Returns the member that was joining. */
    private MemberId interrupt(Function<String, CompletableFuture<?>> join) {
        MemberId before = c.lastMember("g");
        CompletableFuture<?> joining = join.apply("g");
        s.runUntil(() -> isAdmitted(before), 60_000, "the new member to be admitted");
        s.cutOff(c);
        s.runFor(100);
        s.await(c.runtime().stop("g"));
        s.heal();
        assertThat(joining).isCompletedExceptionally();
        return c.lastMember("g");
    }

    private boolean isAdmitted(MemberId before) {
        MemberId member = c.lastMember("g");
        return s.history("g").members().stream()
                .filter(running -> running.machine() == c.machine() && running.isUp() && !member.equals(before))
                .anyMatch(running ->
                        running.core().configuration().configuration().contains(member));
    }

    private void lose(String what) throws IOException {
        Path directory = c.replicaDir("g");
        s.history("g").damaged(c.machine());
        switch (what) {
            case "directory" -> DataDirectory.delete(c.disk(), directory);
            case "identity" -> c.disk().flip(directory.resolve("identity"), 30, 1);
            default -> DataDirectory.delete(c.disk(), directory.resolve(what));
        }
    }

    private MemberId replace() {
        MemberId successor = s.await(c.runtime().replace("g", via)).self().id();
        s.append(c, "g", "after");
        assertThat(s.read(c, "g")).containsExactly("before", "after");
        assertThat(s.group("g").configuration().servers())
                .extracting(Server::address)
                .containsExactlyInAnyOrderElementsOf(HostScenario.addresses(s.hosts()));
        return successor;
    }

    private MemberId interruptedJoin() {
        s.grow("g", a, s.host(1));
        s.append(a, "g", "before");
        return interrupt(group -> c.runtime().join(group, via));
    }

    @Test
    void replacingContinuesAnUnfinishedJoinWhoseFilesAreIntact() {
        MemberId joiner = interruptedJoin();

        assertThat(replace()).isEqualTo(joiner);
    }

    @ParameterizedTest
    @CsvSource({"directory, false", "directory, true", "identity, false", "identity, true", "groups, false"})
    void unfinishedJoinerIsReplacedOnceItsFilesAreLost(String what, boolean restarts) throws IOException {
        MemberId joiner = interruptedJoin();
        lose(what);
        if (restarts) {
            s.restart(c);
            assertThat(c.state("g").state()).isEqualTo(HostedGroup.State.FAILED);
        }

        assertThat(replace()).isNotEqualTo(joiner);
    }

    @ParameterizedTest
    @ValueSource(strings = {"directory", "identity", "groups"})
    void aReplacementThatLosesItsFilesIsReplacedInTurn(String what) throws IOException {
        s.grow("g");
        s.append(a, "g", "before");
        s.await(c.runtime().stop("g"));
        MemberId joiner = interrupt(group -> c.runtime().replace(group, via));
        lose(what);

        assertThat(replace()).isNotEqualTo(joiner);
    }
}
