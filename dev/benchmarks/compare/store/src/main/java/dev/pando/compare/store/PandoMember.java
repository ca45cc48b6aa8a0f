package dev.pando.compare.store;

import dev.pando.CompactionPolicy;
import dev.pando.Machine;
import dev.pando.Member;
import dev.pando.MemberEvent;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs the store on Pando, with default options. Arguments: directory, address, voters, seed and number of keys. */
final class PandoMember {
    private PandoMember() {}

    public static void main(String[] args) throws Exception {
        Child.exitOnFailure();
        Path directory = Path.of(args[0]);
        String address = args[1];
        List<String> voters = List.of(args[2].split(",", -1));
        Path seed = Path.of(args[3]);
        long keys = Long.parseLong(args[4]);
        // compactAsync() would also start a new log segment, which a regular snapshot does not.
        AtomicBoolean isRequested = new AtomicBoolean();
        CompactionPolicy usual = Raft.options().compaction();
        CompactionPolicy alsoOnRequest = situation -> {
            boolean wasRequested = isRequested.getAndSet(false);
            return wasRequested || usual.isDue(situation);
        };
        RaftOptions options = Raft.options()
                .dataDir(directory)
                .peers(voters)
                .compaction(alsoOnRequest)
                .machineInDirectory(KeyValues.TYPE, context -> KeyValues.open(context.directory(), seed));
        if (!voters.contains(address)) {
            options = options.readReplica().advertise(address);
        }
        try (Member member = options.run(address)) {
            Machine<byte[], byte[]> store = member.machine(KeyValues.TYPE);
            Puts puts = new Puts(keys, store::submitAsync);
            Semaphore taken = new Semaphore(0);
            member.onEvent(event -> {
                if (event.kind() == MemberEvent.Kind.SNAPSHOT_TAKEN) {
                    taken.release();
                }
            });
            Child.serve((request, argument) -> switch (request) {
                case "leads" -> member.isLeader();
                case "snapshot" -> {
                    taken.drainPermits();
                    isRequested.set(true);
                    store.submit(KeyValues.command(0));
                    taken.acquire();
                    yield "done";
                }
                case "read" -> store.queries(KeyValues.GET).read(0L, Duration.ofMinutes(5)).length;
                default -> puts.handle(request, argument);
            });
        }
    }
}
