package dev.pando.lab.demo;

import dev.pando.Listener;
import dev.pando.PandoClient;
import dev.pando.cli.output.Progress;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.lab.process.Cluster;
import dev.pando.lab.process.MemberProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The demo's final step: after the last append is acknowledged, reads each member's Raft log and has
 * {@link Verification} compare it with what was appended.
 */
final class ReadBack {
    private final Cluster cluster;
    private final CliContext environment;
    private final Duration timeout;

    /** @param timeout how long to wait for a member to return an entry */
    ReadBack(Cluster cluster, CliContext environment, Duration timeout) {
        this.cluster = cluster;
        this.environment = environment;
        this.timeout = timeout;
    }

    /** @param input all lines that were sent */
    Verification.Findings verify(Input input, Senders senders) throws InterruptedException {
        MemberProcess leader = cluster.leader().member();
        long lastIndex = senders.acknowledgements().lastIndex();
        try (PandoClient client = cluster.connect(List.of(leader.address()))) {
            lastIndex = Math.max(lastIndex, client.status().lastIndex());
        }
        List<EntrySource> logs = new ArrayList<>();
        for (MemberProcess member : cluster.members()) {
            logs.add(EntrySource.of(environment.library(), member.address(), timeout));
        }
        Map<Long, Integer> senderOfSession = sessions(senders.firstIndexes(), leader);
        long entries = lastIndex * logs.size();
        try (Progress progress = Progress.of(environment, "read", entries, " entries", 1)) {
            return new Verification(input, senders.count(), senderOfSession, lastIndex, progress::step).verify(logs);
        }
    }

    /** Finds each sender's session by reading the entry at which its first line was acknowledged. */
    private Map<Long, Integer> sessions(List<OptionalLong> firstIndexes, MemberProcess leader) {
        Map<Long, Integer> senderOfSession = new HashMap<>();
        try (PandoClient client = cluster.connect(List.of(leader.address()))) {
            for (int sender = 0; sender < firstIndexes.size(); sender++) {
                OptionalLong index = firstIndexes.get(sender);
                if (index.isPresent()) {
                    senderOfSession.put(sessionAt(client, index.getAsLong()), sender);
                }
            }
        }
        return senderOfSession;
    }

    private long sessionAt(PandoClient client, long index) {
        try (Listener entries = client.tail(index, true)) {
            return entries.poll(timeout)
                    .orElseThrow(() -> new CommandException(
                            String.format(Locale.ROOT, "cannot read entry %,d, although it was acknowledged", index)))
                    .session();
        }
    }
}
