package dev.pando.runtime.env;

import static dev.pando.runtime.bootstrap.OptionsConverter.toNodeOptions;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Raft;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.loop.ThreadEventLoop;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A task that leads to a log write may run on the writer's thread if that is idle, which saves a thread switch. It must
 * neither wait for a busy writer nor be overtaken by later tasks. Uses real threads.
 */
@Tag("real-clock")
final class MemberLoopsTest {
    private final Environment environment = new SystemEnvironment(
            Thread::new, new InMemoryDisk(), new VirtualEnvironment().transport(), /* access= */ null, error -> {});
    private final MemberLoops loops = new MemberLoops(environment, "test", toNodeOptions(Raft.options()));
    private final BlockingQueue<String> done = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        loops.close();
    }

    private void awaitSleep() {
        for (EventLoop loop : List.of(loops.node, loops.writer)) {
            while (((ThreadEventLoop) loop).thread().getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait();
            }
        }
    }

    @Test
    void idleWriterRunsTheTaskBeforeAWrite() throws InterruptedException {
        awaitSleep();

        loops.executeBeforeWrite(() -> done.add(Thread.currentThread().getName()));

        assertThat(done.take()).isEqualTo("test-writer");
    }

    @Test
    void taskBeforeAWriteDoesNotWaitForABlockedWriter() throws InterruptedException {
        CompletableFuture<Void> disk = new CompletableFuture<>();
        loops.writer.execute(disk::join);
        try {
            loops.executeBeforeWrite(() -> done.add(Thread.currentThread().getName()));

            assertThat(done.take()).isEqualTo("test-node");
        } finally {
            disk.complete(null);
        }
    }

    @Test
    void laterTaskDoesNotOvertakeTheTaskBeforeAWrite() throws InterruptedException {
        for (int round = 0; round < 20; round++) {
            awaitSleep();

            loops.executeBeforeWrite(() -> done.add("append"));
            loops.node.execute(() -> done.add("close"));

            assertThat(List.of(done.take(), done.take())).containsExactly("append", "close");
        }
    }
}
