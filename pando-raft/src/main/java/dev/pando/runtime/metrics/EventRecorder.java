package dev.pando.runtime.metrics;

import dev.pando.MemberEvent;
import org.jspecify.annotations.Nullable;

/**
 * What one member tells the JDK's Flight Recorder. While nobody records that costs a look at a flag for each batch, and nothing
 * where there is no Flight Recorder: its module may be left out of a runtime. May be called by any thread.
 */
public interface EventRecorder {

    /** Records nothing. */
    EventRecorder NONE = new EventRecorder() {};

    /** For a member, by the first digits of its id. */
    static EventRecorder of(String member, long group) {
        // Named in one class alone, which is not loaded where there is no such module.
        boolean isThere = ModuleLayer.boot().findModule("jdk.jfr").isPresent();
        return isThere ? new JfrEventRecorder(member, group) : NONE;
    }

    /** A write to the log begins; null where nobody records. */
    default @Nullable Write write() {
        return null;
    }

    /**
     * Entries were committed that had come together.
     *
     * @param lastIndex the last of them
     * @param nanos since they came into the leader's log
     */
    default void committed(long lastIndex, long entries, long nanos) {}

    default void happened(MemberEvent event) {}

    /** A write that is under way. */
    interface Write {
        /** It is durable. */
        void end(long entries, long bytes);
    }
}
