package dev.pando.testkit.fault;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.testkit.FaultKind;
import dev.pando.testkit.cluster.Cluster;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Corrupts stored data, but only where a later sync mark (the record of a completed fsync) follows
 * it. At the end of a log, corruption is indistinguishable from a torn write (docs/reference/storage-format.md), so a
 * correct member may discard that data.
 */
public final class CorruptionFaults {
    private static final Path ROOT = Path.of("/");
    private static final int SECTOR_BYTES = 512;

    /** The number of meaningful bytes in a block of the vote file. */
    private static final int VOTE_BYTES = 88;

    private final Cluster cluster;
    private final ClusterHistory history;
    private final ProcessFaults processes;
    private final FaultListener listener;

    CorruptionFaults(Cluster cluster, ClusterHistory history, ProcessFaults processes, FaultListener listener) {
        this.cluster = cluster;
        this.history = history;
        this.processes = processes;
        this.listener = listener;
    }

    boolean inject(Injection injection) {
        SimulatedMachine victim = injection.victim(cluster.running(), cluster.leader());
        return victim != null && damage(injection, victim);
    }

    /** Corrupts a file, either while the machine is off (detected at the next start) or while it runs. */
    private boolean damage(Injection injection, SimulatedMachine victim) {
        if (!cluster.quorumGuard().mayLoseData(victim)) {
            return false;
        }
        if (injection.kind() == FaultKind.BIT_ROT && injection.random().nextInt(6) == 0) {
            return loseVote(injection, victim);
        }
        Place place = place(injection, victim);
        if (place == null) {
            return false;
        }
        boolean isOff = injection.kind() == FaultKind.TRUNCATED_FILE
                || injection.random().nextBoolean();
        cluster.disks().noteCorruption(victim, place.file());
        listener.happened(victim, injection.kind() + " in " + place.file());
        if (isOff) {
            victim.crash();
        }
        try {
            damage(injection, victim, place);
            if (place.file().toString().endsWith(".log") && injection.random().nextInt(3) == 0) {
                corruptSnapshotToo(injection, victim);
            }
        } catch (NoSuchFileException e) {
            // The crash has lost the file of an unfinished checkpoint.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        processes.scheduleRestart(injection, victim);
        return true;
    }

    /** Also corrupts the snapshot, because the log and the snapshot are each used to repair the other. */
    private void corruptSnapshotToo(Injection injection, SimulatedMachine victim) throws IOException {
        Place snapshot = Place.snapshot(victim, ROOT);
        if (snapshot != null) {
            cluster.disks().noteCorruption(victim, snapshot.file());
            listener.happened(victim, FaultKind.BIT_ROT + " in " + snapshot.file());
            corruptBytes(injection.random(), victim, snapshot, 0);
        }
    }

    /**
     * Corrupts both copies of one or both states in the vote file; the member would not notice anything less. The
     * machine is crashed first, because a running member might rewrite them.
     */
    private boolean loseVote(Injection injection, SimulatedMachine victim) {
        Path vote = victim.disk().files().keySet().stream()
                .filter(path -> path.endsWith("vote"))
                .findFirst()
                .orElse(null);
        if (vote == null) {
            return false;
        }
        cluster.disks().noteCorruption(victim, vote);
        history.voteLost(victim);
        listener.happened(victim, injection.kind() + " of " + vote);
        victim.crash();
        try {
            corruptVote(injection.random(), victim, vote);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        processes.scheduleRestart(injection, victim);
        return true;
    }

    private static void corruptVote(SeededRandom random, SimulatedMachine victim, Path vote) throws IOException {
        int states = random.nextInt(3); // the first, the second, or both
        for (int block = 0; block < 4; block++) {
            if (states == 2 || block % 2 == states) {
                corruptBytes(random, victim, new Place(vote, VOTE_BYTES), block * Disk.BLOCK_BYTES);
            }
        }
    }

    public static void damage(Injection injection, SimulatedMachine victim, Place place) throws IOException {
        SeededRandom random = injection.random();
        switch (injection.kind()) {
            case BIT_ROT -> corruptBytes(random, victim, place, 0);
            case TRUNCATED_FILE -> victim.disk().cutFile(place.file(), random.nextInt(place.bytes()));
            default ->
                victim.disk()
                        .misdirect(
                                place.file(),
                                random.nextInt(place.bytes()),
                                random.nextInt(Math.max(1, place.bytes() - SECTOR_BYTES)),
                                Math.min(SECTOR_BYTES, place.bytes()));
        }
    }

    private static void corruptBytes(SeededRandom random, SimulatedMachine victim, Place place, int offset)
            throws IOException {
        int at = offset + random.nextInt(place.bytes());
        int mask = 1 << random.nextInt(8);
        if (random.nextInt(4) == 0) {
            victim.disk().loseBlock(place.file(), at);
        } else {
            victim.disk().flip(place.file(), at, mask);
        }
    }

    private @Nullable Place place(Injection injection, SimulatedMachine victim) {
        Place file = Place.checkpointFile(injection.random(), victim, ROOT);
        if (file != null) {
            return file;
        }
        Place snapshot =
                injection.kind() == FaultKind.BIT_ROT && injection.random().nextInt(4) == 0
                        ? Place.snapshot(victim, ROOT)
                        : null;
        return snapshot == null ? entry(injection, victim) : snapshot;
    }

    /** Picks an entry that a later sync mark follows, and returns its file up to the end of that entry. */
    private @Nullable Place entry(Injection injection, SimulatedMachine victim) {
        MemberHistory member = history.on(victim);
        if (member == null || member.markedIndex() == 0) {
            return null;
        }
        LogEntry entry = member.durable().get(injection.random().nextInt((int) member.markedIndex()));

        return Place.inSegment(entry, victim, ROOT, injection.kind());
    }
}
