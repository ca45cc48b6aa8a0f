package dev.pando.testkit;

import dev.pando.ClosedException;
import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.runtime.local.LocalMember;
import dev.pando.transport.Transport;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Stands in for the process of a {@link TestCluster}'s member, from one start until the member stops or crashes. Each
 * process has its own disk wrapper and transport, so that a test can crash it inside the shared JVM. Thread-safe.
 *
 * @param options the options without this process's disk and transport, for a restart
 */
record TestProcess(LocalMember member, RaftOptions options, CrashableDisk disk, Transport transport) {

    /** @param launch starts, joins or resumes the member */
    static TestProcess start(RaftOptions options, Transport transport, Function<RaftOptions, Member> launch) {
        CrashableDisk disk = new CrashableDisk(options.disk());
        Member member = launch.apply(options.disk(disk).transport(() -> transport));
        return new TestProcess((LocalMember) member, options, disk, transport);
    }

    /** Stops the member as if it were killed. The network and the disk go first, so the shutdown reaches neither. */
    void crash() {
        if (member.closed().isDone()) {
            return;
        }
        transport.close();
        disk.crash();
        CompletableFuture<Void> unused = member.stopAsync(new ClosedException("The test has crashed this member."));
        member.closeImmediately(); // waits until the data directory is free
    }
}
