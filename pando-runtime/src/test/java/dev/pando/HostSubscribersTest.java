package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link Host#onMember} with real threads. */
@Tag("real-clock")
@Tag("extended")
final class HostSubscribersTest {
    private final BlockingQueue<Member> received = new LinkedBlockingQueue<>();

    @TempDir
    private Path folder;

    @Test
    void aSubscriberReceivesEachRunningMemberOnceWhateverOtherSubscribersDo() throws InterruptedException {
        try (LoopbackHosts loopback = new LoopbackHosts(folder)) {
            Host host = loopback.add();
            Host other = loopback.add();
            other.start("joined");
            Member earlier = host.start("earlier");
            host.onMember(member -> {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("A bug.");
            });
            host.onMember(received::add);
            assertThat(received.take()).isSameAs(earlier);

            Member joined = host.join("joined", other.address());
            earlier.close();
            Member resumed = host.resume("earlier");

            assertThat(List.of(received.take(), received.take())).containsExactly(joined, resumed);
            assertThat(List.of(joined.group(), resumed.group()))
                    .containsExactly(Optional.of("joined"), Optional.of("earlier"));
        }
    }

    @Test
    void aBlockedSubscriberDelaysNoStartAndSkipsWhatHasStoppedOrBeenCancelled() throws InterruptedException {
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        try (LoopbackHosts loopback = new LoopbackHosts(folder)) {
            Host host = loopback.add();
            host.onMember(member -> {
                blocked.complete(null);
                released.join();
            });
            Member.Subscription cancelled = host.onMember(received::add);
            host.onMember(received::add);
            host.start("deleted");
            blocked.join();
            host.delete("deleted");
            Member first = host.start("first");
            Member second = host.start("second");
            cancelled.close();

            released.complete(null);

            assertThat(List.of(received.take(), received.take())).containsExactly(first, second);
        }
    }
}
