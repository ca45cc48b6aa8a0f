package dev.pando.testkit.invariant;

import dev.pando.core.Ready;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.world.ResultsFiles;
import java.nio.file.Path;

/** Checks that a member's log store reports nothing as durable after a write or fsync of a log file has failed. */
final class NothingIsDurableAfterAFailure extends Invariant {
    @Override
    public void onPersisted(MemberHistory member, Ready.Persist persist) {
        Path failed = member.failed();
        // Snapshots and the records of applied commands are separate files, whose failures another event loop handles.
        // A segment that is being preallocated holds no data yet, so its failure only surfaces at the next write.
        boolean isOfLog = failed != null
                && failed.toString().contains("/groups/")
                && !failed.toString().contains("/snapshots")
                && !ResultsFiles.isOne(failed)
                && !mayBeOfAppliedFile(member, failed)
                && !failed.toString().endsWith(".new");
        check(!isOfLog, "%s reports %s as durable, although I/O on %s has failed", member, persist, failed);
    }

    /** The record of applied commands also needs fsyncs of its own directory, and of the one with its marker. */
    private static boolean mayBeOfAppliedFile(MemberHistory member, Path failed) {
        return failed.endsWith("applied")
                || member.machine().hasFile(failed.resolve("applied"))
                || member.machine().hasFile(failed.resolve("ceilings.new"));
    }
}
