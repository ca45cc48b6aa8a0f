package dev.pando.runtime.membership;

import dev.pando.InvalidDataException;
import dev.pando.internal.FailureCause;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.peer.AddressProbe;
import dev.pando.storage.directory.Identity;
import dev.pando.transport.Transport;
import java.util.List;
import java.util.function.Consumer;

/**
 * Checks that a member may start although its address differs from the one in its latest configuration.
 *
 * <p>It first probes the previous address. If the same member is running there, this data directory is a copy, and two
 * processes voting under one id could elect two leaders. It then probes the hints: the addresses of other members that
 * this member was started with. If a different cluster responds, the member was started with the wrong data directory.
 * The same holds if the member is to join, although it has created a cluster that has no other member.
 *
 * <p>Runs on the node's event loop.
 */
public final class DuplicateMemberCheck {
    /** The number of probes, spread over one election timeout, sent to a process that is still starting. */
    private static final int ATTEMPTS = 10;

    private static final String REMEDY = "To give up this data and enter the other cluster, join with an empty"
            + " directory. To keep this data, remove the other cluster's addresses from the options.";

    private final EventLoop loop;
    private final Transport transport;
    private final Identity self;
    private final String address;
    private final List<String> hints;
    private final long incarnation;
    private final long electionTimeoutNanos;
    private int attempts;

    /** The number of hint addresses whose probe has not finished. */
    private int pendingHints;

    /** Whether the check fails unless a hint address turns out to be this member's own. */
    private boolean mustBeAmongHints;

    /**
     * @param address the member's previous address
     * @param hints addresses at which members of this cluster, and of no other, are expected
     */
    public DuplicateMemberCheck(
            EventLoop loop,
            Transport transport,
            Identity self,
            String address,
            List<String> hints,
            long incarnation,
            long electionTimeoutNanos) {
        this.loop = loop;
        this.transport = transport;
        this.self = self;
        this.address = address;
        this.hints = hints;
        this.incarnation = incarnation;
        this.electionTimeoutNanos = electionTimeoutNanos;
    }

    /** States that the hints are those of a join, and that no other member can be at any of them. */
    public void requireOwnAddressAmongHints() {
        mustBeAmongHints = true;
    }

    /**
     * Starts the check. Must be called on the event loop, where the callbacks also run.
     *
     * @param onSuccess called if the member may take part in the cluster
     * @param onConflict called if a hint address belongs to another cluster
     * @param onDuplicate called with the evidence if another process runs as this member
     */
    public void start(Runnable onSuccess, Consumer<InvalidDataException> onConflict, Consumer<String> onDuplicate) {
        attempts++;
        new AddressProbe(
                loop,
                transport,
                self.cluster(),
                self.member(),
                address,
                incarnation,
                electionTimeoutNanos,
                probe -> onProbed(probe, onSuccess, onConflict, onDuplicate));
    }

    private void onProbed(
            AddressProbe.Answer probe,
            Runnable onSuccess,
            Consumer<InvalidDataException> onConflict,
            Consumer<String> onDuplicate) {
        Long responder = probe.incarnation();
        if (responder != null && responder != incarnation) {
            onDuplicate.accept("Member " + self.member() + " is already running at " + address + ".");
        } else if (probe.isOnlyStarting() && attempts < ATTEMPTS) {
            loop.schedule(electionTimeoutNanos / ATTEMPTS, () -> start(onSuccess, onConflict, onDuplicate));
        } else {
            probeHints(onSuccess, onConflict);
        }
    }

    /**
     * Probes only the hint addresses, in parallel. Finding another cluster means that the data directory is the wrong
     * one. A member that has not moved needs this if it is its cluster's only voter, because it would serve alone.
     */
    public void probeHints(Runnable onSuccess, Consumer<InvalidDataException> onConflict) {
        pendingHints = hints.size();
        if (pendingHints == 0) {
            onSuccess.run();
        }
        for (String hint : hints) {
            new AddressProbe(loop, transport, self.cluster(), null, hint, incarnation, electionTimeoutNanos, probe -> {
                if (probe.isOtherCluster()) {
                    onConflict.accept(wrongCluster(hint, probe.detail()));
                    return; // pendingHints never reaches 0, so the check cannot succeed
                }
                if (probe.incarnation() != null) {
                    mustBeAmongHints = false;
                }
                pendingHints--;
                if (pendingHints == 0 && mustBeAmongHints) {
                    onConflict.accept(neverJoined());
                } else if (pendingHints == 0) {
                    onSuccess.run();
                }
            });
        }
    }

    private InvalidDataException wrongCluster(String hint, String detail) {
        return FailureCause.unusableData("The data directory belongs to member " + self.member() + " of cluster "
                + self.cluster() + ", but " + hint + " belongs to another cluster: " + detail
                + " Check which of the two has the data that you need. " + REMEDY);
    }

    private InvalidDataException neverJoined() {
        return FailureCause.unusableData("The data directory belongs to member " + self.member() + ", which has created"
                + " cluster " + self.cluster() + " and is its only member, but it is to join " + hints + ". " + REMEDY);
    }
}
