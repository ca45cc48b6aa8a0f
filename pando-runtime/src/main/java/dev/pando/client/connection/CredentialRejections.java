package dev.pando.client.connection;

import dev.pando.AccessDeniedException;
import dev.pando.NotDoneException;
import dev.pando.internal.FailureCause;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Verdict;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a client's calls fail because a certificate is expired, untrusted or denied. Runs on the client's event
 * loop.
 *
 * <p>One rejected handshake is not enough, since only that member's TLS or access files may be wrong. It starts a
 * <em>round</em>, which collects the failed attempts until one succeeds. The calls fail once every address has failed
 * in the round: at once if a majority rejected the client, and otherwise after a grace period.
 */
final class CredentialRejections {
    /** How long the other members have to come back if only a minority rejects the handshake. */
    private static final long MINORITY_GRACE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The failed attempts of the current round, by address. A round starts with a rejection. */
    private final Map<String, CloseReason> round = new LinkedHashMap<>();

    private long roundStartNanos;

    /** Forgets all attempts, because one has succeeded or the certificate may have been renewed since. */
    void reset() {
        round.clear();
    }

    /**
     * Records an attempt that did not open. Ignores a removed member's address, where an unrelated server may run.
     *
     * @return the failure for the pending calls, or null if they should keep waiting
     */
    @Nullable NotDoneException onFailure(String address, CloseReason reason, KnownAddresses addresses, long nowNanos) {
        if (round.isEmpty()) {
            roundStartNanos = nowNanos;
        }
        boolean belongsToRound = !round.isEmpty() || isRejection(reason);
        if (addresses.isRemoved(address) || !belongsToRound) {
            return null;
        }
        List<String> current = addresses.all().stream()
                .filter(candidate -> !addresses.isRemoved(candidate))
                .toList();
        round.put(address, reason);
        round.keySet().retainAll(current);
        List<CloseReason> rejections = round.values().stream()
                .filter(CredentialRejections::isRejection)
                .toList();
        if (rejections.isEmpty()) {
            // Each address that rejected the client has since been removed, or has failed for another reason.
            reset();
            return null;
        }
        boolean isMajority = 2 * rejections.size() > current.size();
        boolean isOverdue = nowNanos - roundStartNanos >= MINORITY_GRACE_NANOS;
        boolean haveAllFailed = round.size() >= current.size();
        boolean isDecided = haveAllFailed && (isMajority || isOverdue);
        if (!isDecided) {
            return null;
        }
        reset();
        return failure(rejections);
    }

    private static boolean isRejection(CloseReason reason) {
        return reason.refusal() == Verdict.Code.CERTIFICATE || reason.refusal() == Verdict.Code.DENIED;
    }

    private static NotDoneException failure(List<CloseReason> rejections) {
        String details = rejections.stream().map(CloseReason::detail).distinct().collect(Collectors.joining(" "));
        if (rejections.stream().anyMatch(reason -> reason.refusal() == Verdict.Code.DENIED)) {
            return new AccessDeniedException(details);
        }
        return FailureCause.certificateRejected(details);
    }
}
