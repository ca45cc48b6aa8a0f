package dev.pando.host.fleet.survey;

import dev.pando.Trouble.Action;
import dev.pando.Trouble.Remedy;
import dev.pando.core.membership.ClusterId;
import java.util.List;
import java.util.Optional;

/**
 * Builds the {@link Remedy} values of a {@link Diagnosis}. A remedy is a command that a listing suggests to an
 * operator. Each method takes the arguments that one kind of command needs, and leaves the others empty.
 *
 * <p>A {@code condition} tells the operator when to choose the remedy, such as "if you have a backup". It is empty for
 * a remedy that always applies.
 */
final class Remedies {
    private Remedies() {}

    static Remedy of(Action action, String condition) {
        return onHost(action, condition, "");
    }

    static Remedy onHost(Action action, String condition, String host) {
        return through("", action, condition, host);
    }

    /** Returns a remedy whose command must be sent to the host {@code via}, instead of the caller's usual hosts. */
    static Remedy through(String via, Action action, String condition, String host) {
        return new Remedy(action, condition, "", Optional.empty(), host, List.of(), via);
    }

    static Remedy onGroup(Action action, String condition, String group) {
        return onReplica(action, condition, group, "");
    }

    static Remedy onReplica(Action action, String condition, String group, String host) {
        return new Remedy(action, condition, group, Optional.empty(), host, List.of(), "");
    }

    static Remedy onCluster(Action action, String condition, String group, ClusterId cluster) {
        return new Remedy(action, condition, group, Optional.of(cluster), "", List.of(), "");
    }

    /** Returns a remedy that applies only if some hosts are permanently lost. */
    static Remedy givingUp(List<String> lost, Action action, String host) {
        return new Remedy(action, ifLost(lost), "", Optional.empty(), host, lost, "");
    }

    static Remedy removing(String host) {
        return givingUp(List.of(host), Action.REMOVE_HOST, host);
    }

    static String ifLost(List<String> hosts) {
        return "if " + String.join(", ", hosts) + (hosts.size() == 1 ? " is" : " are") + " permanently lost";
    }
}
