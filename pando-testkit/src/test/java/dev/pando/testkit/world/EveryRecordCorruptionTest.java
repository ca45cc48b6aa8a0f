package dev.pando.testkit.world;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Entry;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Corrupts each record of a small log that has every kind of entry. The members repair their logs without address
 * hints. Member 0 is the leader.
 */
@Tag("extended")
final class EveryRecordCorruptionTest {
    private static final int RECORDS = new Trial().log.size();

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void anyCorruptRecordOnOneMemberIsRepaired(int member) throws IOException {
        for (int record = 0; record < RECORDS; record++) {
            new Trial().corrupt(member, record).assertRecovers();
        }
    }

    /** No leader can be elected until one of the two members is repaired. */
    @ParameterizedTest
    @CsvSource({"0, 1", "0, 2", "1, 2"})
    @Tag("slow")
    void anyPairOfCorruptRecordsOnTwoMembersIsRepaired(int one, int other) throws IOException {
        for (int ofOne = 0; ofOne < RECORDS; ofOne++) {
            for (int ofOther = 0; ofOther < RECORDS; ofOther++) {
                new Trial().corrupt(one, ofOne).corrupt(other, ofOther).assertRecovers();
            }
        }
    }

    private static final class Trial {
        private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);
        private final List<Entry> log;
        private final List<SimulatedMachine> corrupted = new ArrayList<>();
        private final List<String> descriptions = new ArrayList<>();

        Trial() {
            List.of("one", "two", "three").forEach(this::append);
            log = cluster.readAll(cluster.leader());
            assertThat(log).map(Entry::kind).contains(Entry.Kind.values());
            append("its sync mark rules out torn writes in earlier data");
        }

        private void append(String payload) {
            cluster.await(SimulatedCluster.append(cluster.leader(), payload));
            cluster.runFor(500);
        }

        Trial corrupt(int member, int record) throws IOException {
            SimulatedMachine machine = cluster.machines().get(member);
            machine.kill();
            corrupted.add(machine);
            descriptions.add(log.get(record) + " on " + machine);
            // Both segment formats store a record's checksum in the frame's directory, and its payload after that.
            String crc = ISO_8859_1.decode(log.get(record).record().slice(4, 4)).toString();
            String payload = new String(log.get(record).payload(), ISO_8859_1);
            for (Map.Entry<Path, byte[]> file : machine.disk().files().entrySet()) {
                String bytes = new String(file.getValue(), ISO_8859_1);
                int crcAt = bytes.indexOf(crc);
                if (crcAt >= 0) {
                    int at = payload.isEmpty() ? crcAt : bytes.indexOf(payload, crcAt + 4) + payload.length() / 2;
                    machine.disk().flip(file.getKey(), at, 0xff);
                }
            }
            return this;
        }

        /** Follows the steps of a real start: the first attempt fails, the log is repaired, and the member resumes. */
        void assertRecovers() {
            List<@Nullable Throwable> outcomes = new ArrayList<>();
            for (SimulatedMachine machine : corrupted) {
                assertThat(machine.start(MemberBootstrap.Intent.RESUME, List.of()))
                        .as("%s", descriptions)
                        .isNotNull()
                        .matches(MemberBootstrap::isRepairable);
                machine.repair(List.of(), outcomes::add);
            }
            cluster.runUntil(() -> outcomes.size() == corrupted.size(), 60_000, descriptions + " are repaired");
            assertThat(outcomes).as("%s", descriptions).containsOnlyNulls();
            corrupted.forEach(machine -> cluster.up(machine, MemberBootstrap.Intent.RESUME));
            for (SimulatedMachine machine : cluster.machines()) {
                cluster.await(SimulatedCluster.append(machine, "afterwards"));
                assertThat(cluster.readAll(machine).subList(0, log.size()))
                        .as("%s", descriptions)
                        .isEqualTo(log);
            }
        }
    }
}
