package dev.pando.campaigns.recovery;

import dev.pando.InvalidDataException;
import dev.pando.MachinesStatus;
import dev.pando.Peer;
import dev.pando.Recovery;
import dev.pando.Status;
import dev.pando.backup.BackupReader;
import dev.pando.backup.BackupWriter;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.descent.RestoredIds;
import dev.pando.runtime.bootstrap.BackupRestorer;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.offline.LocalRecovery;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.testkit.situation.Situation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the simulated operator's commands on a plain cluster, through the library calls behind the CLI. A recovery or a
 * restore creates a new cluster and may give up writes, so these commands also inform the {@link RecoveryOracle} which
 * writes the new cluster must keep.
 */
public final class Commands {
    private final Site site;

    /** The latest backup; null before the first. */
    private @Nullable StoredBackup backup;

    private record StoredBackup(ByteArrayOutputStream bytes, Generation source, long lastIndex)
            implements BackupReader.Source {
        @Override
        public InputStream open() {
            return new ByteArrayInputStream(bytes.toByteArray());
        }

        @Override
        public String name() {
            return "the backup";
        }
    }

    private record Candidate(Node node, long lastTerm, long lastIndex) {}

    public Commands(Site site) {
        this.site = site;
    }

    /** Stops the survivors, and returns the one with the latest log; null if none can be recovered. */
    public @Nullable Node bestOf(List<Node> survivors) {
        List<Candidate> candidates = new ArrayList<>();
        for (Node node : survivors) {
            node.stop();
            try (Recovery plan = node.openRecovery(Node.DATA)) {
                candidates.add(new Candidate(node, plan.lastTerm(), plan.lastIndex()));
            } catch (InvalidDataException e) {
                site.note(node, "cannot be recovered: " + e.getMessage());
            }
        }
        return candidates.stream()
                .max(Comparator.comparingLong(Candidate::lastTerm).thenComparingLong(Candidate::lastIndex))
                .map(Candidate::node)
                .orElse(null);
    }

    /** Stops a member, runs {@code pando recover --yes}, and starts it. Returns false if the command is rejected. */
    public boolean recover(Node node) {
        return recover(node, Declaration.NONE);
    }

    boolean recover(Node node, Declaration declaration) {
        node.stop();
        boolean insists = declaration == Declaration.GIVE_UP_OLD && node.hasStoppedAtFirstStart();
        try (LocalRecovery plan = (LocalRecovery) node.openRecovery(Node.DATA)) {
            Generation.Confirmed confirmed = new Generation.Confirmed(
                    site.oracle.generation(plan.cluster()),
                    new Peer(plan.member(), plan.formerAddress()),
                    plan.givenUp(),
                    declaration,
                    insists,
                    site.world.nowNanos());
            declaration.applyTo(plan);
            Recovery.Recovered done = plan.run();
            node.generation = site.oracle.recovered(done.cluster(), confirmed, plan.commitIndex());
            // A recovery must set the old data aside, intact.
            site.oracle.checkHolds(node, done.aside(), plan.cluster(), plan.lastIndex());
            site.note(
                    node,
                    "is recovered as " + node.generation + " without " + plan.givenUp() + ", declaring " + declaration);
        } catch (InvalidDataException e) {
            site.note(node, "cannot be recovered: " + e.getMessage());
            return false;
        }
        site.reached.reached(Situation.RECOVERY_RAN);
        site.reached.reachedIf(node.machine.isWitness(), Situation.RECOVERED_FROM_WITNESS);
        site.reached.reachedIf(declaration == Declaration.CLONE, Situation.CLONE_MADE);
        node.machine.setWitness(false);
        node.isCopy = false;
        node.forgetCluster();
        node.start();
        return true;
    }

    /** Runs {@code pando give-up-old} through a serving member. */
    CompletableFuture<Void> giveUpOld(Node node) {
        LocalMember member = Objects.requireNonNull(node.serving());
        site.note(node, "is asked to give up the old cluster");
        site.oracle.generation(member.cluster()).mayHaveGivenUpAfterwards = true;
        return member.giveUpOldClusterAsync().thenRun(() -> {
            node.gaveUpNanos = Math.min(node.gaveUpNanos, site.world.nowNanos());
            site.reached.reached(Situation.OLD_CLUSTER_GIVEN_UP);
        });
    }

    /** Runs {@code pando dismiss-alarm} through a serving member. */
    CompletableFuture<Void> dismissAlarm(Node node) {
        LocalMember member = Objects.requireNonNull(node.serving());
        boolean hasAlarm = node.showsAlarm();
        site.note(node, "is asked to dismiss its alarm");
        site.oracle.generation(member.cluster()).mayBeDismissed = true;
        return member.dismissAlarmAsync().thenRun(() -> site.reached.reachedIf(hasAlarm, Situation.CONFLICT_DISMISSED));
    }

    /** Starts a new member with an empty directory at a machine's address. */
    public void rejoin(Node node) {
        site.note(node, "starts with an empty directory");
        node.wipe();
        node.isAway = false;
        node.start();
    }

    /** Backs up a serving member, unless it has compacted its log. */
    void backUp(Node node) {
        LocalMember member = Objects.requireNonNull(node.serving());
        LogStore store = node.store();
        long lastIndex = Math.min(member.briefStatus().appliedIndex(), store.lastIndex());
        if (store.baseIndex() > 0 || lastIndex == 0) {
            return;
        }
        node.machine.disk().recover(); // cancels pending disk faults
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            BackupWriter writer = new BackupWriter(bytes, member.cluster());
            while (writer.lastIndex() < lastIndex) {
                long nextIndex = writer.lastIndex() + 1;
                var records = store.read(nextIndex, Long.MAX_VALUE, /* maxBytes= */ 1);
                writer.write(records.get(0));
            }
            writer.finish();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        keepBackup(bytes, member.cluster(), lastIndex);
    }

    /** Makes a backup the one that {@link #restore} uses. */
    public void keepBackup(ByteArrayOutputStream bytes, ClusterId cluster, long lastIndex) {
        backup = new StoredBackup(bytes, site.oracle.generation(cluster), lastIndex);
    }

    /** Empties a machine, and starts a new cluster there from the latest backup. */
    public void restore(Node node) {
        StoredBackup source = Objects.requireNonNull(backup);
        node.wipe();
        node.machine.setWitness(false);
        node.isAway = false;
        ClusterId randomId = new ClusterId(site.ids.nextLong(), site.ids.nextLong());
        ClusterId cluster = RestoredIds.of(randomId, source.source.cluster);
        MemberId member = new MemberId(site.ids.nextLong(), site.ids.nextLong());
        LogOptions options = LogOptions.defaults().withRandom(site.ids).withFirstSegmentBytes(Node.SEGMENT_BYTES);
        try (DataDirectory directory = DataDirectory.open(node.machine.disk(), Node.DATA, options, null);
                BackupRestorer restorer = new BackupRestorer(directory, source, ProtocolLevel.HIGHEST)) {
            restorer.run(member, cluster, node.address());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Generation restored = site.oracle.generation(cluster);
        restored.backupSource = source.source;
        restored.inherit(source.source, source.lastIndex);
        node.generation = restored;
        site.note(node, "is restored as " + restored);
        site.reached.reached(Situation.BACKUP_RESTORED);
        node.start();
    }

    /** Asks a serving member to remove the members that run nowhere. */
    public void removeAbsent(Node node) {
        LocalMember member = Objects.requireNonNull(node.serving());
        List<MemberId> running = site.membersOf(node.generation).stream()
                .flatMap(peer -> Stream.ofNullable(peer.machine.member()))
                .map(peer -> peer.self().id())
                .toList();
        for (Status.MemberStatus listed : member.briefStatus().members()) {
            if (!running.contains(listed.id())) {
                CompletableFuture<?> unused = member.removeAsync(listed.id());
            }
        }
    }

    /** Skips the command at which a state machine has halted, or retires the state machine if it is the spare one. */
    void endHalts(LocalMember member) {
        List<MachinesStatus.MachineStatus> machines =
                member.status().machines().map(MachinesStatus::details).orElse(List.of());
        for (MachinesStatus.MachineStatus machine : machines) {
            boolean isHalted = machine.haltedIndex() != 0;
            if (!isHalted) {
                continue;
            }
            if (machine.name().equals(IdSet.SPARE.name())) {
                member.retireAsync(machine.name()).thenRun(() -> site.reached.reached(Situation.MACHINE_RETIRED));
            } else {
                member.forceSkipAsync(machine.haltedIndex())
                        .thenRun(() -> site.reached.reached(Situation.COMMAND_SKIPPED));
            }
        }
    }
}
