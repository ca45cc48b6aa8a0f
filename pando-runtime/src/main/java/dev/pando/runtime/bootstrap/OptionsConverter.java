package dev.pando.runtime.bootstrap;

import dev.pando.RaftOptions;
import dev.pando.runtime.env.NodeOptions;

/** Converts the application's options to the record that the runtime reads. Stateless. */
public final class OptionsConverter {
    private OptionsConverter() {}

    public static NodeOptions toNodeOptions(RaftOptions options) {
        return new NodeOptions(
                options.dataDir(),
                options.logStore(),
                options.disk(),
                options.isEphemeral(),
                options.leavesOnClose(),
                options.advertise(),
                options.peers(),
                options.isInsecure(),
                options.tls(),
                options.accessFile(),
                options.authorizer(),
                options.allowsNoPolicy(),
                options.transport(),
                options.electionTimeoutMs(),
                options.maxEntryBytes(),
                options.appendTimeout(),
                options.joinTimeout(),
                options.maxPendingBytes(),
                options.segmentBytes(),
                options.rehearsesFailover(),
                options.isReadReplica(),
                options.isWitness(),
                options.attributes(),
                options.priority(),
                options.acceptsMixedLog(),
                options.maxProtocolLevel(),
                options.removeSilentAfter(),
                options.machines(),
                options.snapshotBytesPerSecond(),
                options.catchUpLogBytes(),
                options.retainBytes(),
                options.retainAge(),
                options.scrubBytesPerSecond(),
                options.compaction(),
                options.archive(),
                options.archiveInterval(),
                options.archiveRetention(),
                options.restoreTo(),
                options.replaces());
    }
}
