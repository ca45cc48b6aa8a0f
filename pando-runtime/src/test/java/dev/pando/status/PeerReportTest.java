package dev.pando.status;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.AccessStatus;
import dev.pando.MachinesStatus;
import dev.pando.SampleVitals;
import dev.pando.Status;
import dev.pando.core.configuration.CatalogLimits;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.snapshot.Runs;
import dev.pando.transport.Packet;
import dev.pando.transport.codec.FrameCodec;
import dev.pando.transport.codec.WireFormatException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PeerReportTest {
    private static final String MEMBER = new MemberId(0, 0xab).toString();

    /** A value of each field, and the metrics that carry it. Other releases depend on these: only add to the list. */
    private static final List<Sample<?>> SAMPLES = List.of(
            sample(PeerReport.CHECKED_INDEX, 0L, "health.checkedIndex", 0),
            sample(PeerReport.HALTED_INDEX, 2L, "health.haltedIndex", 2),
            sample(PeerReport.LOG_AT_LIMIT, true, "health.logAtLimit", 1),
            sample(PeerReport.NO_QUORUM, true, "health.noQuorum", 1),
            sample(PeerReport.STORING, true, "health.storing", 1),
            sample(PeerReport.SLOW, true, "health.slow", 1),
            sample(PeerReport.APPLIED, Map.of(65_535, 3L), "health.applied.65535", 3),
            sample(PeerReport.IN_DOUBT, Map.of(-7, 4L), "health.inDoubt.-7", 4),
            sample(
                    PeerReport.ACCOUNTED_RUNS,
                    List.of(new Runs.Accounted(-2, 12, 5)),
                    "health.run.fffffffffffffffe.12",
                    5),
            sample(
                    PeerReport.SEEN_RUNS,
                    List.of(new Runs.Seen(MEMBER, 31, 6)),
                    "health.seen.000000000000000000000000000000ab.1f",
                    6),
            sample(PeerReport.NEEDED_SNAPSHOT, 7L, "health.neededSnapshot", 7),
            sample(PeerReport.WRONG_STATE, true, "health.wrongState", 1),
            sample(PeerReport.REPLAYING, true, "health.replaying", 1),
            sample(PeerReport.REPLACED_INDEX, 0L, "alarm.replacedIndex", 0),
            sample(
                    PeerReport.DISPUTES,
                    List.of(new Dispute(3, new MemberId(0, 0xab), new MemberId(0, 0xcd), 4)),
                    "alarm.dispute.3." + MEMBER + ".000000000000000000000000000000cd",
                    4),
            sample(
                    PeerReport.CONFLICTS,
                    List.of(new RecoveryConflict(new ClusterId(0, 0xcd), true, new MemberId(0, 0xab), 3)),
                    "alarm.conflict.000000000000000000000000000000cd.new." + MEMBER,
                    3),
            sample(PeerReport.OLD_GIVEN_UP, true, "recovery.oldGivenUp", 1),
            sample(PeerReport.DISPUTED, true, "health.disputed", 1),
            sample(PeerReport.SUSPECT_INDEX, 8L, "health.suspectIndex", 8),
            sample(PeerReport.OFFERED_SNAPSHOT, 0L, "health.offeredSnapshot", 0),
            sample(PeerReport.COMPARED_INDEX, 0L, "health.comparedIndex", 0),
            sample(PeerReport.MAX_BASE_INDEX, 0L, "health.baseIndex", 0),
            sample(PeerReport.SNAPSHOT_DUE_INDEX, 0L, "snapshot.dueIndex", 0),
            sample(PeerReport.SNAPSHOT_TURN_MS, 0L, "snapshot.turnMs", 0),
            sample(PeerReport.ARCHIVED_INDEX, 0L, "archived.index", 0),
            sample(PeerReport.ARCHIVED_TIME_MS, 7L, "archived.timeMs", 7),
            sample(
                    PeerReport.SNAPSHOT_GRANT,
                    List.of(new SnapshotGrant(new MemberId(0, 0xab), 9)),
                    "snapshot.grant." + MEMBER,
                    9),
            sample(PeerReport.ORIGINS, Map.of(9, 10L), "health.origin.9", 10),
            sample(PeerReport.ORIGINS_COMPLETE, false, "health.origin.complete", 0),
            sample(PeerReport.REMEDIES, Map.of(11, 2L), "remedy.11", 2),
            sample(PeerReport.WITNESSES, BitSet.valueOf(new long[] {0, 5}), "witnesses.1", 5),
            sample(PeerReport.SPARE_VOTERS, 0L, "spareVoters", 0),
            sample(PeerReport.FORWARDING, true, "forwarding", 1),
            sample(PeerReport.QUERY_RUNNING, true, "query.running", 1),
            sample(PeerReport.QUERY_HOLDS_THREAD, true, "query.holdsThread", 1));

    private record Sample<T>(ReportField<T> field, T value, String name, long number) {
        void addTo(PeerReport.Builder report) {
            report.set(field, value);
        }
    }

    private static <T> Sample<T> sample(ReportField<T> field, T value, String name, long number) {
        return new Sample<>(field, value, name, number);
    }

    @Test
    void everyFieldIsWrittenUnderItsReleasedName() {
        assertThat(PeerReport.fields())
                .extracting(ReportField::name)
                .containsExactlyInAnyOrderElementsOf(
                        SAMPLES.stream().map(sample -> sample.field.name()).toList());
        for (Sample<?> sample : SAMPLES) {
            PeerReport.Builder report = new PeerReport.Builder();
            sample.addTo(report);

            assertThat(report.metrics).containsExactly(entry(sample.name, sample.number));
        }
    }

    @Test
    void everyFieldIsReadFromItsReleasedName() {
        for (Sample<?> sample : SAMPLES) {
            PeerReport report = reportOf(Map.of(sample.name, sample.number));

            assertThat((Object) report.get(sample.field)).as(sample.name).isEqualTo(sample.value);
            assertThat(PeerReport.fields().stream().filter(report::has).map(ReportField::name))
                    .containsExactly(sample.field.name());
        }
    }

    @Test
    void defaultValuesAreLeftOutAndReadBack() {
        PeerReport.Builder defaults = new PeerReport.Builder()
                .set(PeerReport.SLOW, false)
                .set(PeerReport.NEEDED_SNAPSHOT, 0L)
                .set(PeerReport.MAX_BASE_INDEX, PeerReport.ANY_BASE)
                .set(PeerReport.APPLIED, Map.of());
        PeerReport empty = reportOf(Map.of());

        assertThat(defaults.metrics).isEmpty();
        assertThat(empty.get(PeerReport.SLOW)).isFalse();
        assertThat(empty.get(PeerReport.NEEDED_SNAPSHOT)).isZero();
        assertThat(empty.get(PeerReport.MAX_BASE_INDEX)).isEqualTo(PeerReport.ANY_BASE);
        assertThat(empty.get(PeerReport.APPLIED)).isEmpty();
        assertThat(PeerReport.valueIn(null, PeerReport.MAX_BASE_INDEX)).isEqualTo(PeerReport.ANY_BASE);
    }

    @Test
    void unknownNamesAndKeysAreIgnored() {
        PeerReport report = reportOf(Map.of(
                "health.slower", 1L,
                "health.slow.very", 1L,
                "health.origin.3", 4L,
                "health.origin.3.next", 5L,
                "health.run.ab", 6L,
                "health.seen.", 7L,
                "witnesses.0", 2L,
                "witnesses.-1", 1L,
                "witnesses.2000000000", 1L));

        assertThat(report.get(PeerReport.SLOW)).isFalse();
        assertThat(report.get(PeerReport.ORIGINS)).containsExactly(entry(3, 4L));
        assertThat(report.get(PeerReport.ACCOUNTED_RUNS)).isEmpty();
        assertThat(report.get(PeerReport.SEEN_RUNS)).isEmpty();
        assertThat(report.witnesses()).as("the mark is beyond the only member").isEmpty();
    }

    @Test
    void pingHasItsNamesInTheReleasedOrder() {
        PeerReport.Builder health =
                new PeerReport.Builder().set(PeerReport.SLOW, true).set(PeerReport.CHECKED_INDEX, 9L);

        Packet.StatusReply ping = StatusPackets.packet(0, status(70, 0), /* isForwarding= */ true, health);

        assertThat(ping.vitals().figures())
                .containsExactly(
                        entry("health.checkedIndex", 9L),
                        entry("health.slow", 1L),
                        entry("witnesses.0", -2L),
                        entry("witnesses.1", 63L),
                        entry("spareVoters", 1L),
                        entry("forwarding", 1L));
        assertThat(PeerReport.of(ping).witnesses()).hasSize(69).doesNotContain(new MemberId(0, 0));
    }

    /** Remedies are left out of the sum, because they take only what the other names leave of half the limit. */
    @Test
    void limitsOfAllFieldsFitIntoAStatus() {
        int names = PeerReport.fields().stream()
                .filter(field -> !field.equals(PeerReport.REMEDIES))
                .mapToInt(ReportField::maxNames)
                .sum();

        assertThat(names + StatusMetrics.of(SampleVitals.of(0)).size()).isLessThanOrEqualTo(Packet.Vitals.MAX_FIGURES);
    }

    @Test
    void largestReportIsAValidFrame() throws WireFormatException {
        Map<Integer, Long> byMachine = new LinkedHashMap<>();
        List<Runs.Accounted> accounted = new ArrayList<>();
        List<Runs.Seen> seen = new ArrayList<>();
        for (int id = 1; id <= CatalogLimits.MAX_MACHINES; id++) {
            byMachine.put(id, 1L);
            accounted.add(new Runs.Accounted(-id, id, 1));
            seen.add(new Runs.Seen(MEMBER, -id, 1));
        }
        PeerReport.Builder health = new PeerReport.Builder()
                .set(PeerReport.APPLIED, byMachine)
                .set(PeerReport.IN_DOUBT, byMachine)
                .set(PeerReport.ORIGINS, byMachine)
                .set(PeerReport.ACCOUNTED_RUNS, accounted)
                .set(PeerReport.SEEN_RUNS, seen);
        SAMPLES.stream().filter(sample -> sample.field.maxNames() == 1).forEach(sample -> sample.addTo(health));
        Status status = status(3_000, CatalogLimits.MAX_MACHINES);

        Packet.StatusReply largest = StatusPackets.packet(1, status, /* isForwarding= */ true, health);

        assertThat(throughFrame(largest)).isEqualTo(largest);
        assertThat(PeerReport.of(largest).get(PeerReport.APPLIED)).hasSize(256).containsKeys(1, 256);
    }

    @Test
    void remediesOfManyHaltsStopAtHalfTheLimit() {
        Packet.StatusReply packet = StatusPackets.packet(1, status(1, CatalogLimits.MAX_MACHINES));

        int vitals = StatusMetrics.of(SampleVitals.of(0)).size();
        assertThat(PeerReport.of(packet).get(PeerReport.REMEDIES)).hasSize(Packet.Vitals.MAX_FIGURES / 2 - vitals);
    }

    private static Packet throughFrame(Packet packet) throws WireFormatException {
        byte[] frame = FrameCodec.encode(0, packet);
        return FrameCodec.decode(Arrays.copyOfRange(frame, FrameCodec.LENGTH_BYTES, frame.length))
                .packet();
    }

    private static PeerReport reportOf(Map<String, Long> metrics) {
        PeerReport.Builder raw = new PeerReport.Builder();
        raw.metrics.putAll(metrics);
        Packet.MemberStatus self = new Packet.MemberStatus(new MemberId(0, 0), "a:1", "voter", "ok", 0, 0, 0, 4);
        return PeerReport.of(raw.addTo(new Packet.StatusReply(
                0,
                new ClusterId(3, 4),
                self.id(),
                1,
                null,
                0,
                0,
                0,
                false,
                0,
                4,
                List.of(self),
                null,
                "",
                Packet.Vitals.NONE)));
    }

    /** Returns a status in which every member but the first is a witness, and every state machine is halted. */
    private static Status status(int memberCount, int machineCount) {
        List<Status.MemberStatus> members = IntStream.range(0, memberCount)
                .mapToObj(n -> new Status.MemberStatus(new MemberId(0, n), "a:1", "voter", "ok", 0, 0, 0, 0, 4, n > 0))
                .toList();
        List<MachinesStatus.MachineStatus> machines = IntStream.range(0, machineCount)
                .mapToObj(n -> new MachinesStatus.MachineStatus(
                        "m" + n, "kind", "halted", 5, "It threw.", MachinesStatus.Versions.NONE, "restart"))
                .toList();
        return new Status(
                new ClusterId(3, 4),
                new MemberId(0, 0),
                7,
                Optional.empty(),
                11,
                10,
                12,
                false,
                5,
                4,
                members,
                Optional.of(new MachinesStatus(4, 5, "It threw.", machines)),
                "",
                SampleVitals.of(100),
                List.of(),
                1,
                AccessStatus.OFF,
                Map.of(),
                List.of(),
                List.of());
    }
}
