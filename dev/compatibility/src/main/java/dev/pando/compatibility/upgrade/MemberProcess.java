package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.programs.MemberRequests;
import java.io.IOException;
import java.util.List;

/** A process that serves {@link MemberRequests}. Its data directory has the given name. */
record MemberProcess(String name, Child process, String address) implements Caller {
    /** Waits until the member is up. */
    static MemberProcess await(String name, Child process) throws IOException, InterruptedException {
        return new MemberProcess(name, process, process.line());
    }

    void expectReceivedSnapshot() throws IOException, InterruptedException {
        List<String> events = request("events");
        if (!events.contains("SNAPSHOT_RECEIVED")) {
            throw new IOException(process.describe("joined without receiving a snapshot"));
        }
    }
}
