package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.Transcripts;
import dev.pando.compatibility.programs.Requests;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** A member or a client, in a process that serves {@link Requests}. */
interface Caller {
    Child process();

    default List<String> request(String request) throws IOException, InterruptedException {
        process().send(request);
        return process().linesBefore(Requests.DONE);
    }

    /** Fails unless the request has exactly this response. */
    default void expect(String request, List<String> expected) throws IOException, InterruptedException {
        Optional<String> difference = Transcripts.difference(expected, request(request));
        if (difference.isPresent()) {
            throw new IOException(process().describe("differs at '" + request + "': " + difference.get()));
        }
    }
}
