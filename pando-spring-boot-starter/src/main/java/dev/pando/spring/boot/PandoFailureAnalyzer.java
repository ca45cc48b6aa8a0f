package dev.pando.spring.boot;

import dev.pando.InvalidDataException;
import dev.pando.JoinException;
import dev.pando.RaftException;
import dev.pando.StartException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Explains why the member failed to start, and which properties to change. */
final class PandoFailureAnalyzer extends AbstractFailureAnalyzer<RaftException> {

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable rootFailure, RaftException cause) {
        String action = action(cause);
        return action == null
                ? null
                : new FailureAnalysis("The Pando member did not start. " + cause.getMessage(), action, cause);
    }

    private static @Nullable String action(RaftException cause) {
        if (String.valueOf(cause.getMessage()).contains("allowNoPolicy()")) {
            return "Set pando.access-file, or define an Authorizer bean. To give every client all rights instead, start"
                    + " once with pando.allow-no-policy=true.";
        } else if (cause instanceof InvalidDataException) {
            return "For a new member: list the cluster's members in pando.peers, or start the first once with"
                    + " pando.found=true and the others with pando.join=HOST:PORT of a running member. For an existing member: check that"
                    + " pando.data-dir is the right directory and is mounted, and that the application has the"
                    + " same state machines as before (pando.maps and the like). A log with both raw entries and"
                    + " commands needs pando.accept-mixed-log=true.";
        } else if (cause instanceof JoinException) {
            return "Check that a member is running and reachable at an address in pando.peers or pando.join, and that the"
                    + " application has the cluster's state machines (pando.maps and the like). Then restart the"
                    + " application. The join continues where it stopped.";
        } else if (cause instanceof StartException) {
            return "Change pando.peers, pando.listen or pando.advertise. Non-loopback addresses require pando.tls, or"
                    + " pando.insecure=true on a trusted network.";
        }
        return null;
    }
}
