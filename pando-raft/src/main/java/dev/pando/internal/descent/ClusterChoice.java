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
 * Decides which cluster a new client or an empty member belongs to. After a recovery, its addresses may lead to several
 * clusters, so the first member to respond is accepted only after the other addresses have been asked. A successor wins
 * over its predecessor, unless it may be a copy. Anything else is a conflict. Runs on the given event loop.
 */
public final class ClusterChoice implements AddressSweep.Listener {
    /** How long an unresponsive address delays the choice, at least. */
    private static final long MIN_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long MAX_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int TIMEOUT_HANDSHAKES = 4;

    private final String address;
    private final Verdict.Welcome candidate;
    private final Map<ClusterId, Verdict.Welcome> successors;
    private final Consumer<@Nullable Objection> onResult;
    private final AddressSweep sweep;
    private final SortedMap<String, Verdict.Welcome> found = new TreeMap<>();
    private Set<String> given = Set.of();

    /**
     * Why the member must not be used.
     *
     * @param isConflict whether no other address is of use either, until an operator decides
     */
    public record Objection(String detail, boolean isConflict) {}

    /**
     * @param candidate the handshake of the member at {@code address}
     * @param handshakeNanos how long that handshake took
     * @param successors the caller's memory of each superseded cluster's successor, to which the choice adds
     * @param onResult receives null if the member may be used
     */
    public ClusterChoice(
            EventLoop loop,
            Transport transport,
            String address,
            Verdict.Welcome candidate,
            long handshakeNanos,
            Map<ClusterId, Verdict.Welcome> successors,
            Consumer<@Nullable Objection> onResult) {
        this.address = address;
        this.candidate = candidate;
        this.successors = successors;
        this.onResult = onResult;
        long timeoutNanos =
                Math.min(MAX_TIMEOUT_NANOS, Math.max(MIN_TIMEOUT_NANOS, TIMEOUT_HANDSHAKES * handshakeNanos));
        this.sweep = new AddressSweep(loop, transport, timeoutNanos, this);
    }

    /** Asks the caller's other addresses. If there are none, the result is reported before this method returns. */
    public void start(List<String> addresses) {
        given = new HashSet<>(addresses);
        given.add(address);
        found.put(address, candidate);
        sweep.visit(addresses.stream().filter(other -> !other.equals(address)).toList());
    }

    public void cancel() {
        sweep.cancel();
    }

    @Override
    public void onMember(String at, Verdict.Welcome welcome) {
        if (given.contains(at) || isOriginal(welcome)) {
            found.put(at, welcome);
        }
        for (Verdict.Welcome member : found.values()) {
            if (mayBeCopy(member)) {
                sweep.visit(member.descent().addresses()); // the caller may lack the original's address
            }
        }
    }

    private boolean mayBeCopy(Verdict.Welcome member) {
        return found.values().stream()
                .anyMatch(other -> member.descent().originals().containsKey(other.cluster()));
    }

    private boolean isOriginal(Verdict.Welcome member) {
        return found.values().stream().anyMatch(other -> other.descent().isOriginal(member.cluster(), member.member()));
    }

    @Override
    public void onDone() {
        for (Verdict.Welcome member : found.values()) {
            member.descent().predecessors().forEach(predecessor -> successors.put(predecessor, member));
        }
        for (Verdict.Welcome member : found.values()) {
            Verdict.Welcome successor = successors.get(member.cluster());
            if (successor != null && successor.descent().isOriginal(member.cluster(), member.member())) {
                successors.remove(member.cluster()); // the record of a copy decides nothing
            }
        }
        onResult.accept(objection());
    }

    /**
     * Returns whether a cluster is no rival of the candidate. Only the candidate's own record can clear the candidate: a
     * cluster that a third one has replaced shows that this third one exists, even while it is down.
     */
    private boolean isRuledOut(ClusterId cluster) {
        if (successors.containsKey(candidate.cluster())) {
            return successors.containsKey(cluster); // the candidate is rejected either way
        }
        return candidate.descent().supersedes(cluster);
    }

    private @Nullable Objection objection() {
        Map<ClusterId, String> remaining = new LinkedHashMap<>();
        found.forEach((at, member) -> remaining.merge(member.cluster(), at, (first, next) -> first + ", " + next));
        remaining.keySet().removeIf(this::isRuledOut);
        if (remaining.size() > 1) {
            String clusters = remaining.entrySet().stream()
                    .map(each -> each.getKey() + " at " + each.getValue())
                    .collect(Collectors.joining("; "));
            return new Objection(
                    "The addresses lead to several clusters, and no record of a recovery decides between them: "
                            + clusters + ". " + MemberRemedy.CHOOSE_CLUSTER.text(),
                    true);
        }
        Verdict.Welcome successor = successors.get(candidate.cluster());
        if (successor == null) {
            return null;
        }
        return new Objection(
                "The member at " + address + " belongs to cluster " + candidate.cluster()
                        + ", which was replaced by cluster " + successor.cluster() + " in a recovery.",
                false);
    }
}
