package dev.pando.storage.host;

import static dev.pando.storage.host.Replicas.HOST;
import static dev.pando.storage.testing.LogStoreContract.GROUP;
import static dev.pando.storage.testing.LogStoreContract.append;
import static dev.pando.storage.testing.LogStoreContract.entry;
import static dev.pando.storage.testing.LogStoreContract.term;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.Ready;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.host.ReplicaRecord.State;
import dev.pando.storage.journal.DeferredSync;
import dev.pando.storage.journal.JournaledDisk;
import dev.pando.storage.journal.TestHost;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.testing.Platform;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Cuts the power at each disk operation of creating a replica, from its catalog record to the first checkpoint of the
 * host's journal. After each restart, the creation continues, and every step that was acknowledged must still be
 * stored.
 *
 * <p>A simulated disk that has <i>died</i> fails all operations. A <i>kill</i> ends only the process, so unsynced data
 * stays visible. A power cut may also lose that data.
 */
@Tag("slow")
class ReplicaCreationCrashTest {
    private static final int SEEDS = 3;
    private static final int JOURNAL_FILE_BYTES = 64 << 10;

    /** After a kill, the disk dies again within this many operations. */
    private static final int SECOND_RUN_OPERATIONS = 100;

    private static final Ready.Persist VOTE = term(1, new MemberId(1, 1));

    /** Each is given by its index, term and size. The last entry does not fit into the first segment. */
    private static final List<LogEntry> ENTRIES = List.of(entry(1, 1, 200), entry(2, 1, 10), entry(3, 1, 9_000));

    @ParameterizedTest
    @EnumSource(Platform.class)
    void acknowledgedStepsSurviveAPowerFailureAtEachOperation(Platform platform) throws IOException {
        failAtEachOperation(platform, /* isKilledFirst= */ false);
    }

    /** The second process sees files that the first one never synced. */
    @ParameterizedTest
    @EnumSource(Platform.class)
    void acknowledgedStepsSurviveAKillAtEachOperationAndALaterPowerFailure(Platform platform) throws IOException {
        failAtEachOperation(platform, /* isKilledFirst= */ true);
    }

    private static void failAtEachOperation(Platform platform, boolean isKilledFirst) throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            boolean hasDied = true; // false once the creation ends before the chosen operation
            for (int operation = 1; hasDied; operation++) {
                MemoryDisk disk = new MemoryDisk(random.split(), platform);
                Creation creation = new Creation("seed " + seed + ", operation " + operation);
                TestHost first = start(disk, random);
                disk.dieAtOperation(operation);
                untilDead(disk, () -> creation.proceed(first));
                hasDied = disk.isDead();
                if (isKilledFirst) {
                    disk.kill();
                    disk.dieAtOperation(random.nextInt(1, SECOND_RUN_OPERATIONS));
                    untilDead(disk, () -> creation.proceed(start(disk, random)));
                }
                cutPower(disk, random);
                creation.proceed(start(disk, random));
                cutPower(disk, random);
                creation.proceed(start(disk, random)); // checks the steps that the previous run completed
            }
        }
    }

    private static TestHost start(MemoryDisk disk, SplittableRandom random) throws IOException {
        return new TestHost(disk, HOST, JOURNAL_FILE_BYTES, random.split());
    }

    private static void cutPower(MemoryDisk disk, SplittableRandom random) {
        disk.crash(random.nextLong());
        disk.recover();
    }

    private static void untilDead(MemoryDisk disk, DeferredSync.Write work) {
        try {
            work.run();
        } catch (IOException e) {
            assertThat(disk.isDead()).as("%s", e).isTrue();
        }
    }

    /** Takes the steps of a creation in a host's order, and remembers across crashes which ones were acknowledged. */
    private static final class Creation {
        private final String where;
        private final List<String> acknowledged = new ArrayList<>();

        Creation(String where) {
            this.where = where;
        }

        /** Takes the steps whose results are not stored. Closes nothing, because closing would sync the files. */
        void proceed(TestHost host) throws IOException {
            assertThat(host.directory.unlisted()).as(where).isEmpty();
            step("record", !host.directory.records().isEmpty(), () -> host.directory.create("orders"));
            assertThat(host.directory.records()).as(where).hasSize(1);
            ReplicaRecord record = host.directory.records().get(0);

            JournaledDisk disk = host.journal.disk(record);
            DataDirectory directory = DataDirectory.open(disk, host.directory.pathOf(record), Replicas.options());
            Identity identity = Replicas.identityFor(record);
            step("identity", directory.identity().isPresent(), () -> directory.save(identity));

            LogStore store = directory.openGroup(GROUP);
            step("vote", store.recoveredHardState().equals(VOTE.hardState()), () -> write(host, disk, store, VOTE));
            appendEntry(host, disk, store, ENTRIES.get(0));
            appendEntry(host, disk, store, ENTRIES.get(1));

            Identity established = identity.withState(Identity.State.ESTABLISHED);
            boolean isEstablished = directory.identity().equals(Optional.of(established));
            step("established identity", isEstablished, () -> directory.save(established));
            ReplicaRecord active = record.withState(State.ACTIVE).withMember(identity.member());
            step("active record", record.equals(active), () -> host.directory.save(active));

            appendEntry(host, disk, store, ENTRIES.get(2));
            host.checkpoint();
        }

        private void appendEntry(TestHost host, JournaledDisk disk, LogStore store, LogEntry entry) throws IOException {
            long index = entry.index();
            step("entry " + index, store.lastIndex() >= index, () -> write(host, disk, store, append(List.of(entry))));
            assertThat(store.readOnce(index, Long.MAX_VALUE, 1 << 20)).as(where).startsWith(entry);
        }

        /**
         * Runs a step unless its result is stored, and fails if an acknowledged result is missing. A result that a
         * restart finds counts as acknowledged too, because the replica then acts on it.
         */
        private void step(String name, boolean isStored, DeferredSync.Write action) throws IOException {
            if (!isStored) {
                assertThat(acknowledged).as("%s: the %s is lost", where, name).doesNotContain(name);
                action.run();
            }
            acknowledged.add(name);
        }

        /** Returns when the write is durable in the journal. */
        private static void write(TestHost host, JournaledDisk disk, LogStore store, Ready.Persist persist)
                throws IOException {
            List<Optional<IOException>> outcomes = new ArrayList<>();
            disk.defer(
                    () -> store.write(List.of(persist)),
                    host.loop::add,
                    () -> outcomes.add(Optional.empty()),
                    failure -> outcomes.add(Optional.of(failure)));
            host.commit();
            if (outcomes.get(0).isPresent()) {
                throw outcomes.get(0).get();
            }
        }
    }
}
