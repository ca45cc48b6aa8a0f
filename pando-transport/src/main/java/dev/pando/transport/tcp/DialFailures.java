package dev.pando.transport.tcp;

import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Verdict;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Combines the failures at the IP addresses of one host into one close reason. Used by the dialling thread. */
final class DialFailures {
    /** Sorted, so that the summary does not vary with the order of the attempts. */
    private final Map<InetAddress, CloseReason> failures =
            new TreeMap<>(Comparator.comparing(InetAddress::getHostAddress));

    void add(InetAddress host, CloseReason reason) {
        failures.put(host, reason);
    }

    /**
     * Returns the most useful reason, with the details of the others appended, or null if no relevant address failed.
     *
     * @param relevant the addresses that the host has now; failures at other addresses say nothing about the host
     */
    @Nullable CloseReason summary(List<InetAddress> relevant) {
        if (relevant.size() == 1) {
            return failures.get(relevant.get(0)); // the usual case, which a failover waits for
        }
        List<Map.Entry<InetAddress, CloseReason>> ranked = failures.entrySet().stream()
                .filter(failure -> relevant.contains(failure.getKey()))
                .sorted(Map.Entry.comparingByValue(Comparator.comparingInt(DialFailures::rank)))
                .toList();
        if (ranked.isEmpty()) {
            return null;
        }
        CloseReason best = ranked.get(0).getValue();
        if (ranked.stream().allMatch(failure -> failure.getValue().equals(best))) {
            return best;
        }
        String details = ranked.stream()
                .map(failure -> "At " + failure.getKey().getHostAddress() + ": "
                        + failure.getValue().detail())
                .collect(Collectors.joining(" "));
        return new CloseReason(best.kind(), details, best.refusal());
    }

    /**
     * Ranks a reason; lower is more useful. A mismatch that an operator must fix comes first. A member that is only
     * starting or busy comes next, so that the caller retries instead of giving up because of an unrelated server.
     */
    private static int rank(CloseReason reason) {
        Verdict.Code code = reason.refusal();
        if (code == null) {
            return switch (reason.kind()) {
                case PROTOCOL -> 6;
                case UNREACHABLE -> 8;
                default -> 7;
            };
        }
        return switch (code) {
            case COPY, LEVEL, OPTIONS -> 0;
            case CLOSED, BUSY -> 1;
            case CERTIFICATE, DENIED -> 2;
            case OTHER_CLUSTER, SUPERSEDED, HOST, UNKNOWN_GROUP -> 3;
            case OTHER_MEMBER -> 4;
            case ITSELF -> 5;
        };
    }
}
