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

/** Whole members, of which 0 leads, and each record of a small log, of whatever kind. Nobody tells them anything, not even an address. */
final class EveryRecordRotsTest {
    private static final int RECORDS = new Trial().log.size();

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void onOneMember(int member) throws IOException {
        for (int record = 0; record < RECORDS; record++) {
            new Trial().rot(member, record).recovers();
        }
    }

    /** Nobody can lead before one of the two is whole again. */
    @ParameterizedTest
    @CsvSource({"0, 1", "0, 2", "1, 2"})
    @Tag("slow")
    void onTwoMembersAtOnce(int one, int other) throws IOException {
        for (int ofOne = 0; ofOne < RECORDS; ofOne++) {
            for (int ofOther = 0; ofOther < RECORDS; ofOther++) {
                new Trial().rot(one, ofOne).rot(other, ofOther).recovers();
            }
        }
    }

    private static final class Trial {
        private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);
        private final List<Entry> log;
        private final List<Machine> damaged = new ArrayList<>();
        private final List<String> what = new ArrayList<>();

        Trial() {
            List.of("one", "two", "three").forEach(this::append);
            log = cluster.readAll(cluster.leader());
            assertThat(log).map(Entry::kind).contains(Entry.Kind.values());
            append("its sync mark tells rot before it from a torn write");
        }

        private void append(String payload) {
            cluster.await(SimulatedCluster.append(cluster.leader(), payload));
            cluster.runFor(500);
        }

        Trial rot(int member, int record) throws IOException {
            Machine machine = cluster.machines().get(member);
            machine.kill();
            damaged.add(machine);
            what.add(log.get(record) + " on " + machine);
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

        /** As a start does it: refused, mended, started. */
        void recovers() {
            List<@Nullable Throwable> ends = new ArrayList<>();
            for (Machine machine : damaged) {
                assertThat(machine.start(MemberBootstrap.Intent.RESUME, List.of()))
                        .as("%s", what)
                        .isNotNull()
                        .matches(MemberBootstrap::isRepairable);
                machine.repair(List.of(), ends::add);
            }
            cluster.runUntil(() -> ends.size() == damaged.size(), 60_000, what + " are mended");
            assertThat(ends).as("%s", what).containsOnlyNulls();
            damaged.forEach(machine -> cluster.up(machine, MemberBootstrap.Intent.RESUME));
            for (Machine machine : cluster.machines()) {
                cluster.await(SimulatedCluster.append(machine, "afterwards"));
                assertThat(cluster.readAll(machine).subList(0, log.size()))
                        .as("%s", what)
                        .isEqualTo(log);
            }
        }
    }
}
