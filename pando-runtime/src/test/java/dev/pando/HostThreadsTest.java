package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the groups of a host share its threads. */
@Tag("real-clock")
@Tag("extended")
final class HostThreadsTest {
    @TempDir
    private Path root;

    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> unblock = new CompletableFuture<>();
    private volatile Consumer<String> onApply = word -> {};
    private Host host;

    private void open(HostOptions hostOptions) {
        RaftOptions words = Raft.options().machine(WordCount.TYPE, () -> new WordCount() {
            @Override
            public Long apply(CommandContext context, String word) {
                onApply.accept(word);
                return super.apply(context, word);
            }
        });
        host = TestOptions.realClock()
                .dataDir(root)
                .threadFactory(task -> {
                    Thread thread = new Thread(task);
                    threads.add(thread);
                    return thread;
                })
                .host("127.0.0.1:0", group -> words, hostOptions);
    }

    private Machine<String, Long> start(String group) {
        return host.start(group).machine(WordCount.TYPE);
    }

    @AfterEach
    void closingEndsEveryThread() throws InterruptedException {
        unblock.complete(null);
        host.close();
        for (Thread thread : threads) {
            thread.join();
        }
    }

    @Test
    void applicationCodeRunsOnItsOwnPools() {
        open(HostOptions.defaults().threads(2).blockingGroups("slow"::equals, 1));
        Set<String> applying = ConcurrentHashMap.newKeySet();
        onApply = word -> applying.add(word + " on " + pool());
        Set<String> completing = ConcurrentHashMap.newKeySet();
        String caller = pool();

        for (String group : List.of("a", "b", "slow")) {
            Machine<String, Long> machine = start(group);
            for (int i = 0; i < 10; i++) {
                machine.submitAsync(group).thenRun(() -> completing.add(pool())).join();
            }
        }

        assertThat(applying).containsOnly("a on machines", "b on machines", "slow on blocking");
        assertThat(completing).isSubsetOf("machines", "blocking", "delivery", caller);
    }

    private static String pool() {
        return Thread.currentThread().getName().replaceAll("pando-host-\\d+-(.*)-\\d+", "$1");
    }

    @Test
    void aStateMachineCannotWaitForAnotherGroupOfItsPool() {
        open(HostOptions.defaults());
        Machine<String, Long> other = start("other");
        CompletableFuture<Long> nested = new CompletableFuture<>();
        onApply = word -> {
            if (word.equals("outer")) {
                nested.completeAsync(() -> other.submit("inner"), Runnable::run);
            }
        };

        start("calling").submit("outer");

        assertThat(nested)
                .failsWithin(RealClock.TIMEOUT)
                .withThrowableOfType(ExecutionException.class)
                .havingCause()
                .isInstanceOf(IllegalStateException.class)
                .withMessageContaining("of another group on this host could deadlock");
        assertThat(other.read("inner")).isZero();
    }

    @Test
    void aHungStateMachineDoesNotStopTheOtherGroups() {
        open(HostOptions.defaults().threads(1));
        Machine<String, Long> healthy = start("healthy");
        CompletableFuture<Void> isHung = new CompletableFuture<>();
        onApply = word -> {
            if (word.equals("hang")) {
                isHung.complete(null);
                unblock.join();
            }
        };
        CompletableFuture<Long> hung = start("hung").submitAsync("hang");
        isHung.join();

        assertThat(healthy.submit("word")).isEqualTo(1);

        unblock.complete(null);
        assertThat(hung).succeedsWithin(RealClock.TIMEOUT).isEqualTo(1L);
    }

    @Test
    void aHungCodecDoesNotBlockTheReaderOfALink() {
        CompletableFuture<String> hungOn = new CompletableFuture<>();
        Codec<String> hanging = new Codec<>() {
            @Override
            public byte[] encode(String word) {
                return Codec.strings().encode(word);
            }

            @Override
            public String decode(byte[] bytes) {
                hungOn.complete(pool());
                unblock.join();
                return Codec.strings().decode(bytes);
            }
        };
        MachineType<String, Long> type = new MachineType<>("hanging", hanging, Codec.longs());
        host = TestOptions.realClock()
                .dataDir(root)
                .host(
                        "127.0.0.1:0",
                        group -> group.equals("hung")
                                ? Raft.options().machine(type, WordCount::new)
                                : Raft.options().machine(WordCount.TYPE, WordCount::new));
        start("healthy");
        host.start("hung");
        try (PandoClient hosts = PandoClient.connect(host.address())) {
            Machine<String, Long> healthy = hosts.group("healthy").machine(WordCount.TYPE);
            CompletableFuture<Long> hung = hosts.group("hung").machine(type).submitAsync("word");

            assertThat(hungOn.join()).isEqualTo("raft");
            assertThat(healthy.submit("word")).isEqualTo(1);

            unblock.complete(null);
            assertThat(hung).succeedsWithin(RealClock.TIMEOUT).isEqualTo(1L);
        }
    }

    @Test
    void groupsCannotBeChangedFromAHostsThreadsButFromAClientsCallback() {
        open(HostOptions.defaults());
        Machine<String, Long> machine = start("g");
        try (PandoClient hosts = PandoClient.connect(host.address())) {
            CompletableFuture<GroupListing> fromMachine = new CompletableFuture<>();
            onApply = word -> fromMachine.completeAsync(hosts.groups()::list, Runnable::run);
            machine.submit("word");
            assertThat(fromMachine)
                    .failsWithin(RealClock.TIMEOUT)
                    .withThrowableOfType(ExecutionException.class)
                    .havingCause()
                    .isInstanceOf(IllegalStateException.class)
                    .withMessageContaining("on a host could deadlock");

            onApply = word -> unblock.join();
            CompletableFuture<List<String>> fromCallback = hosts.group("g")
                    .machine(WordCount.TYPE)
                    .submitAsync("word")
                    .thenApply(count -> hosts.groups().delete(List.of("g")));
            unblock.complete(null);
            assertThat(fromCallback).succeedsWithin(RealClock.TIMEOUT).isEqualTo(List.of("g"));
        }
    }

    @Test
    void aSubscriberClosesItsOwnMemberWhileOthersBlock() {
        open(HostOptions.defaults());
        IntStream.range(0, 4).forEach(i -> host.start("blocked-" + i).onTerm(term -> unblock.join()));
        Member member = host.start("closing");
        CompletableFuture<Void> returned = new CompletableFuture<>();

        member.onTerm(term -> {
            member.close();
            returned.complete(null);
        });

        assertThat(returned).succeedsWithin(RealClock.TIMEOUT);
        assertThat(member.closed()).isCompleted();
    }
}
