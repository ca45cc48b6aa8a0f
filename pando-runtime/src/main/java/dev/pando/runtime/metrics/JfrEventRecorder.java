package dev.pando.runtime.metrics;

import dev.pando.MemberEvent;
import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;
import org.jspecify.annotations.Nullable;

/** Emits a member's JDK Flight Recorder events, which {@code docs/operations/monitoring.md} describes. Thread-safe. */
final class JfrEventRecorder implements EventRecorder {
    /**
     * Used only to check whether a recording is running, so that no event is allocated otherwise. Initializing an event
     * class takes hundreds of milliseconds, so that waits until Flight Recorder is in use.
     */
    private static final class Probes {
        static final SyncEvent SYNC = new SyncEvent();
        static final CommitEvent COMMIT = new CommitEvent();
    }

    private final String member;
    private final long group;

    JfrEventRecorder(String member, long group) {
        this.member = member;
        this.group = group;
    }

    @Override
    public @Nullable Write write() {
        if (!FlightRecorder.isInitialized() || !Probes.SYNC.isEnabled()) {
            return null;
        }
        SyncEvent event = new SyncEvent();
        event.member = member;
        event.group = group;
        event.begin();
        return event;
    }

    @Override
    public void committed(long lastIndex, long entries, long nanos) {
        if (FlightRecorder.isInitialized() && Probes.COMMIT.isEnabled()) {
            CommitEvent event = new CommitEvent();
            event.member = member;
            event.group = group;
            event.lastIndex = lastIndex;
            event.entries = entries;
            event.latency = nanos;
            event.commit();
        }
    }

    @Override
    public void happened(MemberEvent happened) {
        if (!FlightRecorder.isInitialized()) {
            return;
        }
        ClusterEvent event = new ClusterEvent();
        event.member = member;
        event.group = group;
        event.kind = happened.kind().name();
        event.term = happened.term();
        event.about = happened.about().map(id -> id.brief()).orElse(null);
        event.detail = happened.detail();
        event.commit();
    }

    @Category("Pando")
    @StackTrace(false)
    abstract static class OfMember extends Event {
        @Label("Member")
        @Nullable String member;

        @Label("Group")
        long group;
    }

    @Name("dev.pando.Sync")
    @Label("Sync")
    @Description("A write to the log, including its fsync")
    static final class SyncEvent extends OfMember implements Write {
        @Label("Entries")
        long entries;

        @Label("Bytes")
        @DataAmount
        long bytes;

        @Override
        public void end(long written, long ofBytes) {
            entries = written;
            bytes = ofBytes;
            commit();
        }
    }

    @Name("dev.pando.Commit")
    @Label("Commit")
    @Description("A batch of entries was committed")
    static final class CommitEvent extends OfMember {
        @Label("Last Index")
        long lastIndex;

        @Label("Entries")
        long entries;

        @Label("Latency")
        @Description("Time since the leader appended the batch")
        @Timespan(Timespan.NANOSECONDS)
        long latency;
    }

    @Name("dev.pando.Event")
    @Label("Cluster Event")
    @Description("An election, a new leader, a membership change, a snapshot, or a failure")
    static final class ClusterEvent extends OfMember {
        @Label("Kind")
        @Nullable String kind;

        @Label("Term")
        long term;

        @Label("About")
        @Nullable String about;

        @Label("Detail")
        @Nullable String detail;
    }
}
