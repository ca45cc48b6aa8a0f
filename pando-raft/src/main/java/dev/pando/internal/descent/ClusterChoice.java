package dev.pando.internal.descent;

import dev.pando.core.membership.ClusterId;
import dev.pando.internal.MemberRemedy;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a new client or an empty member may use the first member that has responded to it, the
 * <em>candidate</em>. Runs on the given event loop.
 *
 * <p>A recovery creates a new cluster, the <em>successor</em>, from one member's data. Members of the old cluster, the
 * <em>predecessor</em>, may still run, so the caller's addresses may lead to both. This class therefore connects to the
 * other addresses too, and compares the {@link dev.pando.core.membership.Descent} records in the handshakes:
 *
 * <ul>
 *   <li>A successor wins over its predecessor.
 *   <li>That does not hold if the successor may have been recovered from a <em>copy</em> of a member's data. That
 *       member of the predecessor is the <em>original</em>. If it still runs, the data was a copy.
 *   <li>If several clusters remain, there is a conflict, which an operator must resolve.
 * </ul>
 */
public final class ClusterChoice implements AddressSweep.Listener {
    /** How long an unresponsive address delays the choice, at least. */
    private static final long MIN_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long MAX_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** Within the bounds above, the timeout is this multiple of the duration of the candidate's handshake. */
    private static final int TIMEOUT_HANDSHAKES = 4;

    private final String candidateAddress;
    private final Verdict.Welcome candidate;
    private final Map<ClusterId, Verdict.Welcome> successors;
    private final Consumer<@Nullable Objection> onResult;
    private final AddressSweep sweep;
    private final SortedMap<String, Verdict.Welcome> membersByAddress = new TreeMap<>();
    private Set<String> callerAddresses = Set.of();

    /**
     * Why the member must not be used.
     *
     * @param isConflict whether no other address is of use either, until an operator decides
     */
    public record Objection(String detail, boolean isConflict) {}

    /**
     * @param candidate the handshake of the member at {@code candidateAddress}
     * @param handshakeNanos how long that handshake took
     * @param successors the caller's memory of each superseded cluster's successor, to which the choice adds
     * @param onResult receives null if the member may be used
     */
    public ClusterChoice(
            EventLoop loop,
            Transport transport,
            String candidateAddress,
            Verdict.Welcome candidate,
            long handshakeNanos,
            Map<ClusterId, Verdict.Welcome> successors,
            Consumer<@Nullable Objection> onResult) {
        this.candidateAddress = candidateAddress;
        this.candidate = candidate;
        this.successors = successors;
        this.onResult = onResult;
        long timeoutNanos =
                Math.min(MAX_TIMEOUT_NANOS, Math.max(MIN_TIMEOUT_NANOS, TIMEOUT_HANDSHAKES * handshakeNanos));
        this.sweep = new AddressSweep(loop, transport, timeoutNanos, this);
    }

    /** Asks the caller's other addresses. If there are none, the result is reported before this method returns. */
    public void start(List<String> addresses) {
        callerAddresses = new HashSet<>(addresses);
        callerAddresses.add(candidateAddress);
        membersByAddress.put(candidateAddress, candidate);
        sweep.visit(addresses.stream()
                .filter(other -> !other.equals(candidateAddress))
                .toList());
    }

    public void cancel() {
        sweep.cancel();
    }

    @Override
    public void onMember(String address, Verdict.Welcome welcome) {
        if (callerAddresses.contains(address) || isOriginal(welcome)) {
            membersByAddress.put(address, welcome);
        }
        for (Verdict.Welcome member : membersByAddress.values()) {
            if (mayBeCopy(member)) {
                sweep.visit(member.descent().addresses()); // the caller may lack the original's address
            }
        }
    }

    /** Returns whether a member's cluster may have been recovered from a copy of a cluster that has also responded. */
    private boolean mayBeCopy(Verdict.Welcome member) {
        return membersByAddress.values().stream()
                .anyMatch(other -> member.descent().originals().containsKey(other.cluster()));
    }

    /** Returns whether a cluster that has responded names this member as an original. */
    private boolean isOriginal(Verdict.Welcome member) {
        return membersByAddress.values().stream()
                .anyMatch(other -> other.descent().isOriginal(member.cluster(), member.member()));
    }

    @Override
    public void onDone() {
        recordSuccessors();
        forgetCopies();
        onResult.accept(objection());
    }

    private void recordSuccessors() {
        for (Verdict.Welcome member : membersByAddress.values()) {
            member.descent().predecessors().forEach(predecessor -> successors.put(predecessor, member));
        }
    }

    /** Forgets each successor whose original still runs. Such a successor is a copy, and has replaced nothing. */
    private void forgetCopies() {
        for (Verdict.Welcome member : membersByAddress.values()) {
            Verdict.Welcome successor = successors.get(member.cluster());
            if (successor != null && successor.descent().isOriginal(member.cluster(), member.member())) {
                successors.remove(member.cluster());
            }
        }
    }

    /**
     * Returns whether a cluster is left out of the search for a conflict.
     *
     * <p>For the candidate to be accepted, its own cluster must have replaced every other one. It is not enough that a
     * third cluster has replaced the other: that third cluster is then a rival itself, even while it is down.
     */
    private boolean isRuledOut(ClusterId cluster) {
        if (successors.containsKey(candidate.cluster())) {
            return successors.containsKey(cluster); // the candidate is rejected either way
        }
        return candidate.descent().supersedes(cluster);
    }

    private @Nullable Objection objection() {
        Map<ClusterId, String> addressesByRival = new LinkedHashMap<>();
        membersByAddress.forEach((address, member) ->
                addressesByRival.merge(member.cluster(), address, (first, next) -> first + ", " + next));
        addressesByRival.keySet().removeIf(this::isRuledOut);
        if (addressesByRival.size() > 1) {
            String clusters = addressesByRival.entrySet().stream()
                    .map(cluster -> cluster.getKey() + " at " + cluster.getValue())
                    .collect(Collectors.joining("; "));
            return new Objection(
                    "The addresses lead to several clusters, and no record of a recovery decides between them: "
                            + clusters + ". " + MemberRemedy.CHOOSE_CLUSTER.text(),
                    /* isConflict= */ true);
        }
        Verdict.Welcome successor = successors.get(candidate.cluster());
        if (successor == null) {
            return null;
        }
        return new Objection(
                "The member at " + candidateAddress + " belongs to cluster " + candidate.cluster()
                        + ", which was replaced by cluster " + successor.cluster() + " in a recovery.",
                /* isConflict= */ false);
    }
}
