package dev.pando.runtime.metrics;

import dev.pando.MemberEvent;
import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;
import org.jspecify.annotations.Nullable;

/** The events that a member gives to the JDK's Flight Recorder: {@code docs/observability.md} shows what to make of them. */
final class JfrEventRecorder implements EventRecorder {
    /** Only asked whether anybody records, so that nothing is made as long as nobody does. */
    private static final SyncEvent SYNC = new SyncEvent();

    private static final CommitEvent COMMIT = new CommitEvent();

    private final String member;
    private final long group;

    JfrEventRecorder(String member, long group) {
        this.member = member;
        this.group = group;
    }

    @Override
    public @Nullable Write write() {
        if (!SYNC.isEnabled()) {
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
        if (COMMIT.isEnabled()) {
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
        ClusterEvent event = new ClusterEvent();
        event.member = member;
        event.group = group;
        event.kind = happened.kind().name();
        event.term = happened.term();
        event.about = happened.about().map(id -> id.brief()).orElse(null);
        event.detail = happened.detail();
        event.commit();
    }

    /** What all have. */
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
    @Description("A write to the log, with its sync")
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
    @Description("Entries were committed that had come into the leader's log together")
    static final class CommitEvent extends OfMember {
        @Label("Last Index")
        long lastIndex;

        @Label("Entries")
        long entries;

        @Label("Latency")
        @Description("Since they came into the leader's log")
        @Timespan(Timespan.NANOSECONDS)
        long latency;
    }

    @Name("dev.pando.Event")
    @Label("Cluster Event")
    @Description("An election, a new leader, a change of the membership, a snapshot, or trouble")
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
