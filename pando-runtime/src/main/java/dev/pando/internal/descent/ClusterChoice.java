package dev.pando.internal.descent;

import dev.pando.core.membership.ClusterId;
import dev.pando.internal.MemberRemedy;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
 *   <li>That does not hold if the <em>original</em>, the member whose data was recovered, runs in the predecessor or has
 *       run there since, unless an operator has given up the predecessor.
 *   <li>A cluster that was restored from a backup, and has a quorum, wins over the backup's source if that has none.
 *   <li>If several clusters remain, there is a conflict, which an operator must resolve.
 * </ul>
 *
 * <p>The handshakes are enough if all belong to one cluster. Otherwise a second sweep requests the members' statuses.
 */
public final class ClusterChoice {
    /**
     * How long an unresponsive address delays the choice, at least. If no member of a successor responds within the
     * timeout, the caller uses the predecessor.
     */
    private static final long MIN_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long MAX_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** Within the bounds above, the timeout is this multiple of the duration of the candidate's handshake. */
    private static final int TIMEOUT_HANDSHAKES = 4;

    private final String candidateAddress;
    private final Verdict.Welcome candidate;
    private final Map<ClusterId, Verdict.Welcome> successors;
    private final Consumer<@Nullable Objection> onResult;
    private final Function<AddressSweep.Listener, AddressSweep> newSweep;
    private final Statuses statuses = new Statuses();
    private final SortedMap<String, Verdict.Welcome> membersByAddress = new TreeMap<>();
    private @Nullable AddressSweep sweep;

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
        this.newSweep = listener -> new AddressSweep(loop, transport, timeoutNanos, listener);
    }

    /** Asks the caller's other addresses. If there are none, the result is reported before this method returns. */
    public void start(List<String> addresses) {
        membersByAddress.put(candidateAddress, candidate);
        sweep = newSweep.apply(new Handshakes());
        sweep.visit(addresses.stream()
                .filter(other -> !other.equals(candidateAddress))
                .toList());
    }

    public void cancel() {
        if (sweep != null) {
            sweep.cancel();
        }
    }

    /** The first sweep, over the caller's addresses. */
    private final class Handshakes implements AddressSweep.Listener {
        @Override
        public void onMember(String address, Verdict.Welcome welcome) {
            membersByAddress.put(address, welcome);
        }

        @Override
        public void onDone() {
            if (members().allMatch(member -> member.cluster().equals(candidate.cluster()))) {
                decide();
                return;
            }
            List<String> addresses = new ArrayList<>(membersByAddress.keySet());
            members()
                    .filter(member -> !member.descent().originals().isEmpty())
                    .forEach(member -> addresses.addAll(member.descent().addresses())); // the original may be there
            sweep = newSweep.apply(new Inquiry());
            sweep.visit(addresses);
        }
    }

    /** The second sweep, over all members of the clusters that have responded. */
    private final class Inquiry implements AddressSweep.Listener {
        @Override
        public void onMember(String address, Verdict.Welcome welcome) {
            if (members().anyMatch(other -> other.descent().isOriginal(welcome.cluster(), welcome.member()))) {
                membersByAddress.put(address, welcome);
            }
        }

        @Override
        public boolean wantsStatusOf(ClusterId cluster) {
            return members().anyMatch(member -> member.cluster().equals(cluster));
        }

        @Override
        public void onStatus(String address, Packet.StatusReply status) {
            statuses.add(status);
            Objects.requireNonNull(sweep)
                    .visit(status.members().stream()
                            .map(Packet.MemberStatus::address)
                            .toList());
        }

        @Override
        public void onDone() {
            decide();
        }
    }

    private Stream<Verdict.Welcome> members() {
        return membersByAddress.values().stream();
    }

    private void decide() {
        for (Verdict.Welcome member : membersByAddress.values()) {
            member.descent().predecessors().forEach(predecessor -> successors.put(predecessor, member));
        }
        successors.entrySet().removeIf(entry -> isContested(entry.getKey(), entry.getValue()));
        onResult.accept(objection());
    }

    /** Returns whether the evidence conflicts, so that a successor has not replaced its predecessor. */
    private boolean isContested(ClusterId predecessor, Verdict.Welcome successor) {
        boolean isGivenUp = Stream.concat(members(), Stream.of(successor))
                .anyMatch(member -> member.cluster().equals(successor.cluster())
                        && member.descent().supersedes(predecessor));
        boolean hasOriginal = members()
                .anyMatch(member -> member.cluster().equals(predecessor)
                        && successor.descent().isOriginal(predecessor, member.member()));
        boolean isOnRecord = statuses.reportsConflict(predecessor, successor.cluster())
                || statuses.reportsConflict(successor.cluster(), predecessor);
        return !isGivenUp && (hasOriginal || isOnRecord);
    }

    /** Returns a member of the cluster that has replaced a member's cluster, or null if none has. */
    private Verdict.@Nullable Welcome replacementOf(Verdict.Welcome member) {
        Verdict.Welcome successor = successors.get(member.cluster());
        if (successor != null) {
            return successor;
        }
        return members().filter(other -> isLeftOver(member, other)).findFirst().orElse(null);
    }

    /** Returns whether a member is merely left over from the cluster whose backup another cluster has restored. */
    private boolean isLeftOver(Verdict.Welcome member, Verdict.Welcome restored) {
        boolean isSource = lineage(restored)
                .anyMatch(cluster -> lineage(member).anyMatch(source -> RestoredIds.isRestoredFrom(cluster, source)));
        return isSource && statuses.lacksQuorum(member.cluster()) && statuses.hasQuorum(restored.cluster());
    }

    private static Stream<ClusterId> lineage(Verdict.Welcome member) {
        return Stream.concat(Stream.of(member.cluster()), member.descent().predecessors().stream());
    }

    /**
     * Returns whether a member's cluster is left out of the search for a conflict.
     *
     * <p>For the candidate to be accepted, its own cluster must have replaced every other one. It is not enough that a
     * third cluster has replaced the other: that third cluster is then a rival itself, even while it is down.
     */
    private boolean isRuledOut(Verdict.Welcome member) {
        if (replacementOf(candidate) != null) {
            return replacementOf(member) != null; // the candidate is rejected either way
        }
        boolean isPredecessor = candidate.descent().includes(member.cluster());
        return isPredecessor ? successors.containsKey(member.cluster()) : isLeftOver(member, candidate);
    }

    private @Nullable Objection objection() {
        Map<ClusterId, String> addressesByRival = new LinkedHashMap<>();
        membersByAddress.forEach((address, member) -> {
            if (!isRuledOut(member)) {
                addressesByRival.merge(member.cluster(), address, (first, next) -> first + ", " + next);
            }
        });
        if (addressesByRival.size() > 1) {
            String clusters = addressesByRival.entrySet().stream()
                    .map(cluster -> cluster.getKey() + " at " + cluster.getValue())
                    .collect(Collectors.joining("; "));
            return new Objection(
                    "The addresses lead to several clusters, and no record of a recovery decides between them: "
                            + clusters + ". " + MemberRemedy.CHOOSE_CLUSTER.text(),
                    /* isConflict= */ true);
        }
        Verdict.Welcome successor = replacementOf(candidate);
        if (successor == null) {
            return null;
        }
        return new Objection(
                "The member at " + candidateAddress + " belongs to cluster " + candidate.cluster()
                        + ", which was replaced by cluster " + successor.cluster() + " in a recovery or a restore.",
                /* isConflict= */ false);
    }
}
