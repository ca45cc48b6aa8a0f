package dev.pando.bench.groups;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.Host;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Starts hosts and groups whose state machine only counts bytes. Stateless. */
final class Hosts {
    static final String LOOPBACK = "127.0.0.1:0";
    static final MachineType<ByteBuffer, Long> TYPE = new MachineType<>("bytes", Codec.buffers(), Codec.longs());
    static final RaftOptions GROUP = Raft.options().machine(TYPE, ByteCount::new);

    /** More would only queue for the disk, and make the hosts report it as stalled. */
    private static final int CONCURRENT_OPERATIONS = 12;

    private Hosts() {}

    static Host start(Path directory, String listen) {
        return start(directory, listen, GROUP);
    }

    static Host start(Path directory, String listen, RaftOptions groupOptions) {
        return Raft.options().dataDir(directory).host(listen, group -> groupOptions);
    }

    static List<Host> startThree(Path directory) {
        return startMany(directory, 3);
    }

    static List<Host> startMany(Path directory, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> start(directory.resolve("host-" + i), LOOPBACK))
                .toList();
    }

    /** Starts three members without hosts, of which the first leads. */
    static List<Member> startPlainMembers(Path directory) {
        List<Member> members = new ArrayList<>();
        members.add(GROUP.dataDir(directory.resolve("member-0")).start(LOOPBACK));
        for (int i = 1; i < 3; i++) {
            members.add(GROUP.dataDir(directory.resolve("member-" + i))
                    .join(LOOPBACK, members.get(0).self().address()));
        }
        return members;
    }

    static PandoClient connect(List<Host> hosts) {
        return PandoClient.connect(hosts.stream().map(Host::address).toList());
    }

    /** Creates groups of three replicas in one operation, which also makes the hosts a fleet. */
    static void createThroughClient(List<Host> hosts, int count) {
        try (PandoClient client = connect(hosts)) {
            client.groups()
                    .create(IntStream.range(0, count).mapToObj(Hosts::name).toList(), 3);
        }
    }

    static String name(int group) {
        return "group-" + group;
    }

    /** Returns the host that starts a group, and so leads it. */
    static Host seedOf(List<Host> hosts, int group) {
        return hosts.get(group % hosts.size());
    }

    /** Creates groups that have a replica on every host. */
    static void createGroups(List<Host> hosts, int count) {
        forEach(count, group -> create(hosts, group));
    }

    /** Creates a group that has a replica on every host. */
    static CompletableFuture<?> create(List<Host> hosts, int group) {
        Host seed = seedOf(hosts, group);
        List<Host> others = hosts.stream().filter(host -> !host.equals(seed)).toList();
        return seed.startAsync(name(group)).thenCompose(member -> join(others, group, seed.address()));
    }

    static CompletableFuture<?> join(List<Host> hosts, int group, String via) {
        return CompletableFuture.allOf(hosts.stream()
                .map(host -> host.joinAsync(name(group), List.of(via)))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Runs an operation for each group, a few at a time, and waits for all. */
    static void forEach(int count, IntFunction<CompletableFuture<?>> operation) {
        Semaphore slots = new Semaphore(CONCURRENT_OPERATIONS);
        CompletableFuture<?>[] all = new CompletableFuture<?>[count];
        for (int group = 0; group < count; group++) {
            slots.acquireUninterruptibly();
            all[group] = operation.apply(group).whenComplete((value, failure) -> slots.release());
        }
        CompletableFuture.allOf(all).join();
    }

    static Member member(Host host, int group) {
        return host.member(name(group)).orElseThrow();
    }

    static CompletableFuture<Long> submit(Host host, int group) {
        return member(host, group).machine(TYPE).submitAsync(ByteBuffer.allocate(256));
    }

    static double cpuSeconds() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos() / 1e9;
    }

    static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    static class ByteCount implements StateMachine<ByteBuffer, Long> {
        private long bytes;

        @Override
        public Long apply(CommandContext context, ByteBuffer command) {
            bytes += command.remaining();
            return bytes;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(bytes);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            bytes = new DataInputStream(in).readLong();
        }
    }
}
