package dev.pando.runtime.metrics;

import dev.pando.MemberEvent;
import org.jspecify.annotations.Nullable;

/**
 * Reports one member's log writes, commits and {@link MemberEvent}s to JDK Flight Recorder. Without a recording, it
 * costs one flag check per batch; in a runtime without the {@code jdk.jfr} module, it does nothing. Thread-safe.
 */
public interface EventRecorder {

    EventRecorder NONE = new EventRecorder() {};

    /** Creates a recorder for the member with this abbreviated id. */
    static EventRecorder of(String member, long group) {
        // Only JfrEventRecorder refers to jdk.jfr, and it is not loaded if the module is missing.
        boolean isAvailable = ModuleLayer.boot().findModule("jdk.jfr").isPresent();
        return isAvailable ? new JfrEventRecorder(member, group) : NONE;
    }

    /** Starts timing a log write. Returns null if no recording is running. */
    default @Nullable Write write() {
        return null;
    }

    /**
     * Records the commit of a batch of entries.
     *
     * @param lastIndex the batch's last index
     * @param nanos the time since the leader appended the batch
     */
    default void committed(long lastIndex, long entries, long nanos) {}

    default void happened(MemberEvent event) {}

    /** A write in flight. */
    interface Write {
        /** Records that the write is durable. */
        void end(long entries, long bytes);
    }
}
