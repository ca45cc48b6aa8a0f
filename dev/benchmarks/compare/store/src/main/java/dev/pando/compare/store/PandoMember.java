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
        List<String> voters = List.of(args[2].split(",", -1));
        // compactAsync() would also start a new log segment, which a regular snapshot does not.
        AtomicBoolean isRequested = new AtomicBoolean();
        CompactionPolicy usual = Raft.options().compaction();
        RaftOptions options = Raft.options()
                .dataDir(Path.of(args[0]))
                .peers(voters)
                .compaction(situation -> isRequested.getAndSet(false) || usual.isDue(situation))
                .machineInDirectory(KeyValues.TYPE, context -> KeyValues.open(context.directory(), Path.of(args[3])));
        try (Member member =
                (voters.contains(args[1]) ? options : options.readReplica().advertise(args[1])).run(args[1])) {
            Machine<byte[], byte[]> store = member.machine(KeyValues.TYPE);
            Puts puts = new Puts(Long.parseLong(args[4]), store::submitAsync);
            Semaphore taken = new Semaphore(0);
            member.onEvent(event -> taken.release(event.kind() == MemberEvent.Kind.SNAPSHOT_TAKEN ? 1 : 0));
            Child.serve((request, argument) -> switch (request) {
                case "leads" -> member.isLeader();
                case "snapshot" -> {
                    taken.drainPermits();
                    isRequested.set(true);
                    store.submit(KeyValues.command(0));
                    taken.acquire();
                    yield "done";
                }
                case "scan" -> store.queries(KeyValues.SCAN).read(Long.valueOf(argument), Duration.ofMinutes(5));
                default -> puts.handle(request, argument);
            });
        }
    }
}
