package dev.pando.runtime.env;

import dev.pando.access.AccessControl;
import dev.pando.internal.argument.Loopback;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.loop.ThreadEventLoop;
import dev.pando.storage.Disk;
import dev.pando.storage.snapshot.LocalFiles;
import dev.pando.transport.Transport;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The production environment: real threads, a secure random source, and the given disk and transport. */
public sealed class SystemEnvironment implements Environment permits PooledEnvironment {
    private final SecureRandom random = new SecureRandom();
    private final ThreadFactory threads;
    private final Disk disk;
    private final Transport transport;
    private final @Nullable AccessControl access;
    private final Consumer<Throwable> failStart;
    private final ReplicaBudgets budgets = MemoryBudgets.PROCESS.share(null);

    /** The loops created so far. */
    private final List<EventLoop> loops = new CopyOnWriteArrayList<>();

    /**
     * @param access the access control that already guards the transport, if any
     * @param failStart implements {@link #failStart}
     */
    public SystemEnvironment(
            ThreadFactory threads,
            Disk disk,
            Transport transport,
            @Nullable AccessControl access,
            Consumer<Throwable> failStart) {
        this.failStart = failStart;
        this.access = access;
        this.threads = threads;
        this.disk = disk;
        this.transport = transport;
    }

    @Override
    public EventLoop loop(LoopKind kind, String name, Consumer<Throwable> onFailure) {
        try {
            EventLoop loop = new ThreadEventLoop(name, task -> newThread(name, task), onFailure);
            loops.add(loop);
            return loop;
        } catch (RuntimeException | Error e) {
            if (kind != LoopKind.QUERIES && kind != LoopKind.NOTIFIER) {
                loops.forEach(EventLoop::close); // the start fails before the earlier loops have an owner
            }
            throw e;
        }
    }

    private Thread newThread(String name, Runnable task) {
        Thread thread = threads.newThread(task);
        if (thread == null) { // which the interface allows
            throw new IllegalStateException("The configured thread factory returned null for " + name + ".");
        }
        return thread;
    }

    @Override
    public void failStart(Throwable error) {
        failStart.accept(error);
    }

    @Override
    public ThreadFactory taskThreads() {
        return task -> newThread("a leader task", task);
    }

    @Override
    public ThreadFactory rehearsalThreads() {
        return threads;
    }

    @Override
    public AccessControl access(NodeOptions options) {
        return access != null ? access : Environment.super.access(options);
    }

    @Override
    public Disk disk() {
        return disk;
    }

    @Override
    public boolean watchesDataDirectory() {
        return !(disk instanceof InMemoryDisk);
    }

    @Override
    public Path machineDirectory(Path usual) throws IOException {
        return machineDirectoryOn(disk, usual);
    }

    /** State machines need real files, even if the member's own are on another kind of disk. */
    public static Path machineDirectoryOn(Disk disk, Path usual) throws IOException {
        return disk instanceof InMemoryDisk ? LocalFiles.temporary() : LocalFiles.orTemporary(usual);
    }

    @Override
    public Transport transport() {
        return transport;
    }

    @Override
    public boolean isLoopback(String address) {
        return Loopback.is(address);
    }

    @Override
    public MemoryBudgets memory() {
        return MemoryBudgets.PROCESS;
    }

    @Override
    public ReplicaBudgets budgets() {
        return budgets;
    }

    @Override
    public long wallClockMs(EventLoop clock) {
        return System.currentTimeMillis();
    }

    @Override
    public long random() {
        long bits = random.nextLong();
        return bits == 0 ? 1 : bits;
    }

    @Override
    public void close() {
        budgets.close();
        transport.close();
    }
}
