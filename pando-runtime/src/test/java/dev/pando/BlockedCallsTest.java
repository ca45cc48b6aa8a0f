package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Application code may block a member's thread indefinitely. The member must then report which call is blocked,
 * transfer leadership, and interrupt the call when the member closes or the caller has gone.
 */
@Tag("real-clock")
@Tag("slow")
final class BlockedCallsTest {
    private static final String LISTEN = "127.0.0.1:0";

    @TempDir
    Path dir;

    private final HookedApplication application = new HookedApplication();
    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private final CompletableFuture<Void> interrupted = new CompletableFuture<>();

    @AfterEach
    void unblock() {
        release.complete(null);
    }

    /** Returns normally, as code does that only restores the interrupt status. */
    private void blockUntilInterrupted() {
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            interrupted.complete(null);
        }
    }

    private RaftOptions options(String hook) {
        return application.optionsFor(hook).dataDir(dir.resolve("first"));
    }

    private static CompletableFuture<String> failureOf(Member member) {
        CompletableFuture<String> detail = new CompletableFuture<>();
        member.onEvent(event -> {
            if (event.kind() == MemberEvent.Kind.FAILURE) {
                detail.complete(event.detail());
            }
        });
        return detail;
    }

    @Test
    void leaderThatBlocksInApplySaysWhyAndTransfersLeadership() {
        RaftOptions healthy = new HookedApplication().options().dataDir(dir.resolve("second"));
        try (Member first = options("StateMachine.apply").start(LISTEN);
                Member second = healthy.join(LISTEN, first.self().address())) {
            CompletableFuture<Term> transferred = new CompletableFuture<>();
            first.onTerm(term -> {
                if (term.leader().equals(Optional.of(second.self()))) {
                    transferred.complete(term);
                }
            });
            application.arm("StateMachine.apply", release::join);

            CompletableFuture<Long> result = first.machine(application.type).submitAsync(7L);

            assertThat(transferred).succeedsWithin(RealClock.TIMEOUT);
            assertThat(failureOf(first).join()).contains("State machine 'hooked' has been in apply() for ");
            assertThat(first.readiness().isReady()).isFalse();
            unblock();
            assertThat(result.join()).isEqualTo(7);
        }
    }

    @Test
    void leaveInterruptsABlockedCall() {
        RaftOptions healthy = new HookedApplication().options().dataDir(dir.resolve("healthy"));
        try (Member staying = healthy.start(LISTEN);
                Member leaving = options("StateMachine.apply")
                        .join(LISTEN, staying.self().address())) {
            application.arm("StateMachine.apply", this::blockUntilInterrupted);
            CompletableFuture<?> unused = leaving.machine(application.type).submitAsync(1L);
            application.reached.join();

            leaving.leave();

            assertThat(interrupted).isDone();
        }
    }

    @Test
    void groupThatGetsNoThreadOfItsHostIsStuck() {
        // The host has one thread, and starts up to 16 more to replace blocked ones.
        int maxThreads = 1 + 16;
        int groupCount = maxThreads + 1;
        RaftOptions group = Raft.options().machine(WordCount.TYPE, () -> new WordCount() {
            @Override
            public Long apply(CommandContext context, String word) {
                blockUntilInterrupted();
                return 1L;
            }
        });
        try (Host host = TestOptions.shortElections()
                .dataDir(dir)
                .host(LISTEN, name -> group, HostOptions.defaults().threads(1))) {
            List<Member> members = new ArrayList<>();
            for (int i = 0; i < groupCount; i++) {
                members.add(host.start("group-" + i));
            }
            CompletableFuture<String> starved = new CompletableFuture<>();
            for (Member member : members) {
                CompletableFuture<?> unused = failureOf(member).thenAccept(detail -> {
                    if (detail.contains("other groups of the host")) {
                        starved.complete(detail);
                    }
                });
                unused = member.machine(WordCount.TYPE).submitAsync("word");
            }

            assertThat(starved).succeedsWithin(RealClock.TIMEOUT);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"StateMachine.apply", "Codec.decode proposal", "StateMachine.snapshot", "View.writeTo"})
    void closeInterruptsABlockedCallAndDiscardsItsResult(String hook) {
        CompletableFuture<?> result;
        try (Member member = options(hook).start(LISTEN)) {
            member.machine(application.type).submit(1L);
            application.arm(hook, this::blockUntilInterrupted);
            boolean isCommand = hook.equals("StateMachine.apply") || hook.startsWith("Codec");
            if (isCommand) {
                result = member.machine(application.type).submitAsync(1L);
            } else {
                result = member.compactAsync();
            }
            application.reached.join();
        }

        assertThat(interrupted).isDone();
        if (!hook.startsWith("Codec")) { // that command is only proposed, and may still be applied
            assertThatThrownBy(result::join).hasCauseInstanceOf(RaftException.class);
        }
        try (Member resumed = options(hook).resume(LISTEN)) {
            assertThat(resumed.machine(application.type).submit(2L)).isEqualTo(2);
        }
    }

    @Test
    void callThatIgnoresInterruptsIsNamedAndKeepsASuccessorOut() {
        RaftOptions group = application.options();
        RaftOptions options = TestOptions.realClock().dataDir(dir);
        try (Host host = options.host(LISTEN, name -> group)) {
            Member blocked = host.start("blocked");
            Member other = host.start("other");
            application.arm("StateMachine.apply", release::join);
            CompletableFuture<?> unused = blocked.machine(application.type).submitAsync(1L);
            application.reached.join();

            for (Runnable stop : List.<Runnable>of(() -> host.delete("blocked"), blocked::close, host::close)) {
                assertThatThrownBy(stop::run)
                        .isInstanceOf(OutcomeUnknownException.class)
                        .hasMessageContainingAll("group 'blocked'", "State machine 'hooked' has been in apply()");
            }

            assertThat(other.closed()).isCompleted();
            assertThatThrownBy(() -> options.host(LISTEN, name -> group)).isInstanceOf(RaftException.class);
            unblock();
            host.closed().join();
        }
    }

    /** A "member" or "client" caller cancels its read. With "disconnect", a client closes without cancelling. */
    @ParameterizedTest
    @CsvSource({
        "Read.run, member",
        "Read.run, client",
        "Read.run, disconnect",
        "StateMachine.query, member",
        "StateMachine.query, client"
    })
    void readIsInterruptedWhenItsCallerHasGone(String hook, String caller) {
        try (Member member = options(hook).start(LISTEN)) {
            try (PandoClient client = PandoClient.connect(member.self().address())) {
                Machine<Long, Long> machine =
                        caller.equals("member") ? member.machine(application.type) : client.machine(application.type);
                Queries<Long, Long> queries = hook.equals("Read.run") ? machine.queries(application.queries) : machine;
                application.arm(hook, this::blockUntilInterrupted);
                CompletableFuture<Long> read = queries.readAsync(1L, Consistency.LINEARIZABLE);
                application.reached.join();

                if (!caller.equals("disconnect")) {
                    read.cancel(false);
                    assertThat(interrupted).succeedsWithin(RealClock.TIMEOUT);
                }
            }

            assertThat(interrupted).succeedsWithin(RealClock.TIMEOUT);
            // The interrupt must not reach the next command.
            application.arm(
                    "StateMachine.apply", () -> assertThat(Thread.interrupted()).isFalse());
            assertThat(member.machine(application.type).submit(2L)).isEqualTo(2);
        }
    }
}
