package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.Transcripts;
import dev.pando.compatibility.programs.MemberRequests;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** A process that serves {@link MemberRequests}. Its data directory has the given name. */
record MemberProcess(String name, Child process, String address) {
    /** Waits until the member is up. */
    static MemberProcess await(String name, Child process) throws IOException, InterruptedException {
        return new MemberProcess(name, process, process.line());
    }

    List<String> request(String request) throws IOException, InterruptedException {
        process.send(request);
        return process.linesBefore(MemberRequests.DONE);
    }

    /** Fails unless the request has exactly this response. */
    void expect(String request, List<String> expected) throws IOException, InterruptedException {
        Optional<String> difference = Transcripts.difference(expected, request(request));
        if (difference.isPresent()) {
            throw new IOException(process.describe("differs at '" + request + "': " + difference.get()));
        }
    }

    void expectReceivedSnapshot() throws IOException, InterruptedException {
        List<String> events = request("events");
        if (!events.contains("SNAPSHOT_RECEIVED")) {
            throw new IOException(process.describe("joined without receiving a snapshot"));
        }
    }
}
