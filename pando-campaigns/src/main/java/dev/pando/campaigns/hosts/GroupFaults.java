package dev.pando.campaigns.hosts;

import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.local.LocalMember;
import dev.pando.storage.Disk;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.testkit.FaultKind;
import dev.pando.testkit.fault.CorruptionFaults;
import dev.pando.testkit.fault.FaultListener;
import dev.pando.testkit.fault.Injection;
import dev.pando.testkit.fault.Place;
import dev.pando.testkit.fault.ProcessFaults;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.world.SeededRandom;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Injects the faults that pick a group: they move, close, corrupt or delete its replicas, or halt its state machine. */
final class GroupFaults {
    /** So few that the journal probably still needs them. */
    private static final int RECENT_ENTRIES = 3;

    /** Each batch in a journal file begins with the same salt. */
    private static final int SALT_BYTES = 8;

    private final GroupLoads loads;
    private final FleetHistory fleets;
    private final ProcessFaults processes;
    private final FaultListener listener;

    GroupFaults(GroupLoads loads, FleetHistory fleets, ProcessFaults processes, FaultListener listener) {
        this.loads = loads;
        this.fleets = fleets;
        this.processes = processes;
        this.listener = listener;
    }

    boolean inject(Injection injection) {
        SeededRandom random = injection.random();
        GroupLoad load = random.oneOf(loads.all());
        Placement group = load.placement();
        SimulatedHost host = random.oneOf(group.wanted());
        boolean isInjected;
        try {
            isInjected = switch (injection.kind()) {
                case JOIN -> group.addReplica(random);
                case LEAVE -> group.removeReplica(random, /* byForce= */ false);
                case REMOVE -> group.removeReplica(random, /* byForce= */ true);
                case MOVE -> group.moveReplica(random);
                case RECREATE_GROUP -> group.recreate(random);
                case TRANSFER -> transfer(host.member(group.name()));
                case CLOSE_REPLICA -> {
                    group.closeFor(host, injection.lastsNanos());
                    yield true;
                }
                case POISON_COMMAND -> load.poison(injection.lastsNanos());
                case LARGE_WRITES -> {
                    load.enlargeNextWrites();
                    yield true;
                }
                case REPLACE -> deleteFiles(injection, group, host);
                case BIT_ROT, TRUNCATED_FILE, MISDIRECTED_WRITE -> corruptReplica(injection, group, host);
                case CORRUPT_JOURNAL -> corruptJournal(injection, group, host);
                default -> throw new IllegalArgumentException(injection.kind() + " cannot occur with groups.");
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (isInjected) {
            listener.happened(
                    host.machine(), injection.kind() + " of " + group.name() + ", which belongs on " + group.wanted());
        }
        return isInjected;
    }

    private static boolean transfer(@Nullable LocalMember member) {
        if (member != null) {
            CompletableFuture<?> unused = member.transferLeadershipAsync();
        }
        return member != null;
    }

    /** The operator replaces the replica once it has failed to resume. */
    private boolean deleteFiles(Injection injection, Placement group, SimulatedHost host) throws IOException {
        GroupHistory history = group.live();
        if (history == null || !group.mayHarm(host) || !isIntact(group, host)) {
            return false;
        }
        host.crash();
        group.harm(host);
        history.history().damaged(host.machine());
        Path directory = host.replicaDir(group.name());
        DataDirectory.delete(host.disk(), directory);
        processes.scheduleRestart(injection, host.machine());
        return true;
    }

    /** Also false if the disk is full, where even a deletion can fail. */
    private static boolean isIntact(Placement group, SimulatedHost host) {
        return host.member(group.name()) != null && host.disk().usableBytes(host.dataDir()) == Long.MAX_VALUE;
    }

    /** Corrupts a segment or the snapshot, either while the machine is off or while it runs. */
    private boolean corruptReplica(Injection injection, Placement group, SimulatedHost host) throws IOException {
        if (!group.mayHarm(host) || !isIntact(group, host)) {
            return false;
        }
        SeededRandom random = injection.random();
        boolean isTruncation = injection.kind() == FaultKind.TRUNCATED_FILE;
        boolean prefersSnapshot = injection.kind() == FaultKind.BIT_ROT && random.happens(250);
        Path directory = host.replicaDir(group.name());
        LogEntry entry = markedEntry(group, host, random, Integer.MAX_VALUE);
        Supplier<@Nullable Place> target = () -> {
            Place file = Place.checkpointFile(random, host.machine(), directory);
            if (file != null) {
                return file;
            }
            Place snapshot = prefersSnapshot ? Place.snapshot(host.machine(), directory) : null;
            return snapshot != null ? snapshot : Place.inSegment(entry, host.machine(), directory, injection.kind());
        };
        Place place = isTruncation || random.nextBoolean() ? afterCrash(injection, host, target) : target.get();
        if (place != null) {
            group.harm(host);
            CorruptionFaults.damage(injection, host.machine(), place);
        }
        return place != null;
    }

    /** Flips a bit of a recent entry, which later batches follow. In the last batch, that would look like a torn write. */
    private boolean corruptJournal(Injection injection, Placement group, SimulatedHost host) throws IOException {
        List<Placement> all = loads.all().stream().map(GroupLoad::placement).toList();
        if (!isIntact(group, host) || !fleets.mayHarm(host) || !all.stream().allMatch(other -> other.mayHarm(host))) {
            return false;
        }
        LogEntry entry = markedEntry(group, host, injection.random(), RECENT_ENTRIES);
        Place place = afterCrash(
                injection,
                host,
                () -> Place.files(host.machine(), host.dataDir(), ".journal").stream()
                        .map(file -> findInSyncedBatch(entry, file))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null));
        if (place != null) {
            all.forEach(other -> other.harm(host));
            fleets.harm(host);
            host.disk()
                    .flip(
                            place.file(),
                            place.bytes() - 1,
                            1 << injection.random().nextInt(8));
        }
        return place != null;
    }

    /**
     * Returns the entry's place if two batches follow it, of which a crash can tear one. An older entry can be in the
     * last batch too, because the first record after a checkpoint holds a whole block.
     */
    private static @Nullable Place findInSyncedBatch(@Nullable LogEntry entry, Map.Entry<Path, byte[]> file) {
        Place place = Place.find(entry, List.of(file));
        byte[] bytes = file.getValue();
        int later = 0;
        for (int at = 0; place != null && at + SALT_BYTES <= bytes.length; at += Disk.BLOCK_BYTES) {
            if (at >= place.bytes() && Arrays.equals(bytes, at, at + SALT_BYTES, bytes, 0, SALT_BYTES)) {
                later++;
            }
        }
        return later >= 2 ? place : null;
    }

    /** Crashes the host if it has the target, and returns what the crash has left of that. */
    private @Nullable Place afterCrash(Injection injection, SimulatedHost host, Supplier<@Nullable Place> target) {
        if (target.get() == null) {
            return null;
        }
        listener.happened(host.machine(), "crashes");
        host.crash();
        processes.scheduleRestart(injection, host.machine());
        return target.get();
    }

    /** Picks one of the latest entries of a replica that a later sync mark follows. Returns null if there is none. */
    private static @Nullable LogEntry markedEntry(
            Placement group, SimulatedHost host, SeededRandom random, int latest) {
        GroupHistory history = group.live();
        MemberId id = group.memberOn(host);
        MemberHistory member =
                history == null || id == null ? null : history.history().member(id);
        if (member == null || member.markedIndex() == 0) {
            return null;
        }
        int marked = (int) member.markedIndex();
        return member.durable().get(marked - 1 - random.nextInt(Math.min(marked, latest)));
    }
}
