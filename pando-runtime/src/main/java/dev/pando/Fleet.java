package dev.pando;

import dev.pando.core.membership.ClusterId;
import java.util.List;
import java.util.Optional;

/**
 * The state of a fleet: the {@linkplain Host hosts} that share one replicated record of their groups, the metadata
 * group. Returned by {@link GroupListing#fleet} and {@link Host#fleet}.
 *
 * @param id empty while the host is waiting to form or join a fleet
 * @param controller the address of the host that leads the metadata group and runs the operations
 * @param problem why groups cannot be created now, and what to do; otherwise empty. Existing groups serve regardless
 * @param hosts sorted by address
 * @param operations the running and the recently ended operations, oldest first
 * @apiNote Application API.
 */
public record Fleet(
        Optional<ClusterId> id,
        Optional<String> controller,
        String problem,
        List<HostState> hosts,
        List<Operation> operations) {

    public Fleet {
        hosts = List.copyOf(hosts);
        operations = List.copyOf(operations);
    }

    /**
     * One host of the fleet.
     *
     * @param zone its {@link HostOptions#zone}, or empty
     * @param isDrained whether it receives no replicas until {@link Groups#undrain} is called
     * @param isVoter whether it votes in the metadata group
     * @param condition {@code ok}, or why it receives no replicas: {@code unreachable}, {@code enrolling}, {@code fenced}, {@code full}
     *     or {@code unhealthy}. In {@link Host#fleet}, only the controller knows the condition of an enrolled host, and
     *     the other hosts report {@code unknown}
     */
    public record HostState(String address, String zone, boolean isDrained, boolean isVoter, String condition) {}

    /**
     * A recorded change, which continues if its caller or the controller dies.
     *
     * @param id counts from 1
     * @param kind {@code create}, {@code ensure}, {@code restore}, {@code delete}, {@code drain}, {@code rebalance}, or
     *     {@code replace} for one that {@link HostOptions#replaceAfter} has started
     * @param subject the groups or hosts that it names, abbreviated; may be empty
     * @param completed how many groups or steps are done
     * @param remaining how many more are planned
     * @param message why it has failed, or what it is waiting for; otherwise empty
     */
    public record Operation(
            long id, String kind, String subject, State state, int completed, int remaining, String message) {

        /** Whether an operation has ended, and how. Its completed steps stay in effect in any case. */
        public enum State {
            RUNNING,
            DONE,
            FAILED,
            CANCELLED
        }
    }
}
