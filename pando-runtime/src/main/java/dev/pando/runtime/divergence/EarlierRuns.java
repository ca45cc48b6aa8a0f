package dev.pando.runtime.divergence;

import dev.pando.core.membership.MemberId;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Compares one state machine's results with those that other members have recorded before their last start.
 *
 * <p>A member that lagged when the whole cluster stopped, or that joins later, applies old commands with the new
 * release. It has no record of them, and the others do not apply them again. Each member therefore sends what its
 * {@link ResultRecorder} has read at the start, once over each connection. Runs on the state machine loop.
 */
final class EarlierRuns {
    /** Marks the packets. Versions before 0.8 ignore them, as those of a state machine that they do not know. */
    private static final String SUFFIX = "\0earlier";

    private final ResultRecorder recorder;
    private final Set<MemberId> sentTo = new TreeSet<>();

    /** The records of other members. They are kept only while this member starts. */
    private final Map<MemberId, PeerComparison> received = new TreeMap<>();

    EarlierRuns(ResultRecorder recorder) {
        this.recorder = recorder;
    }

    /** Returns the state machine whose record a packet has; null if the packet is from a running instance. */
    static @Nullable String machineOf(Packet.Checksums packet) {
        String name = packet.machine();
        return name.endsWith(SUFFIX) ? name.substring(0, name.length() - SUFFIX.length()) : null;
    }

    void resendTo(MemberId member) {
        sentTo.remove(member);
    }

    /**
     * Returns this member's record unless a member has been sent it, and counts it as sent.
     *
     * @param replacedIndex the index up to which an operator has had this member's state replaced
     */
    List<Packet.Checksums> takeUnsent(MemberId member, long replacedIndex) {
        RecordedResults own = recorder.earlier();
        if (own == null || own.lastIndex() <= replacedIndex || sentTo.contains(member)) {
            return List.of();
        }
        sentTo.add(member);
        String name = recorder.machine() + SUFFIX;
        long instance = own.lastIndex(); // tells the receiver where the earlier runs end
        return recorder.reportToSend(own).toPackets(name, instance, /* isFromStart= */ true);
    }

    void receive(MemberId from, Packet.Checksums packet) {
        if (packet.isFromStart()) {
            received.remove(from); // the sender may have restarted, and then has other sums
        }
        received.computeIfAbsent(from, member -> new PeerComparison(packet.instance()))
                .receive(ChecksumReport.of(packet));
    }

    void forgetReceived() {
        received.clear();
    }

    /** Compares the records with an instance, and returns the members whose record agrees up to an index. */
    List<MemberId> compare(ResultChecksums own, long index) {
        List<MemberId> agreeing = new ArrayList<>();
        received.forEach((member, record) -> {
            record.compare(own);
            if (record.agreesUpTo(index)) {
                agreeing.add(member);
            }
        });
        return agreeing;
    }

    /**
     * Returns a sentence on how a record contradicts a command that this member has missed; null if none does.
     *
     * @param missedIndex the last entry of this member's catch-up. The result of a later command is no replay, so a
     *     record that differs there may itself be wrong, and would halt every voter that has just started
     */
    @Nullable String contradiction(long missedIndex) {
        for (Map.Entry<MemberId, PeerComparison> record : received.entrySet()) {
            Mismatch mismatch = record.getValue().firstMismatch();
            long recordedIndex = record.getValue().peerInstance(); // a difference in later commands raises the alarm
            long lastIndex = Math.min(recordedIndex, missedIndex);
            if (mismatch != null && mismatch.toIndex() > recorder.ownIndex() && mismatch.fromIndex() <= lastIndex) {
                return "It has changed " + mismatch.describe() + ", which member "
                        + record.getKey().brief() + " recorded before its restart.";
            }
        }
        return null;
    }

    /** Makes this member's record prevail over the others' at its next start. */
    void markChecked() {
        recorder.markChecked();
    }

    /** Takes back the results that a {@link #contradiction} has shown to be wrong. */
    void revert() {
        recorder.revert();
        received.clear();
    }
}
