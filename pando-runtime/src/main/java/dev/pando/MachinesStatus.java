package dev.pando;

import dev.pando.core.membership.MemberId;
import java.util.List;

/**
 * The status of a member's state machines.
 *
 * @param appliedIndex the last index that all state machines have applied
 * @param haltedIndex the lowest index at which a state machine is halted, or 0 if none is halted
 * @param trouble the reason for that halt, or empty if none is halted
 * @param details the status of each state machine, sorted by name; empty if the member runs a version that does not
 *     report it
 * @apiNote Application API.
 */
public record MachinesStatus(long appliedIndex, long haltedIndex, String trouble, List<MachineStatus> details) {
    public MachinesStatus {
        details = List.copyOf(details);
    }

    /** Returns whether any state machine is halted at this index. */
    public boolean isHaltedAt(long index) {
        return index > 0
                && (haltedIndex == index || details.stream().anyMatch(machine -> machine.haltedIndex() == index));
    }

    /**
     * The status of one state machine on one member.
     *
     * @param name the state machine's name
     * @param kind its {@linkplain MachineType#kind kind}; empty if its type states none
     * @param state {@code running}; {@code pending} while not every member has registered it; {@code halted}; or
     *     {@code retired}
     * @param haltedIndex the index of the entry that it could not apply, or 0 if it is not halted
     * @param trouble the reason for the halt, or a description of a postponed deadline; otherwise empty
     * @param versions its supported and active versions
     * @param remedy what ends the halt, or empty if there is none: {@code skip} for {@link Member#skip};
     *     {@code postpone-deadline} for {@link Member#postponeDeadline}; {@code restart} with the cause removed;
     *     {@code replace-state} for {@link Member#replaceState}; {@code await-snapshot} while the member rebuilds a
     *     corrupt or replaced state, or waits for disk space to do so; or {@code await-snapshot-or-skip} if the
     *     member had applied a skipped command.
     */
    public record MachineStatus(
            String name,
            String kind,
            String state,
            long haltedIndex,
            String trouble,
            Versions versions,
            String remedy) {
        /** Creates the status of a state machine that declares no version. */
        public MachineStatus(String name, String kind, String state, long haltedIndex, String trouble) {
            this(name, kind, state, haltedIndex, trouble, Versions.NONE, haltedIndex == 0 ? "" : "skip");
        }
    }

    /**
     * The {@linkplain MachineType#withVersion versions} of one state machine, as one member knows them.
     *
     * @param supported the version that the member's code declares
     * @param active the version that the cluster has committed
     * @param awaited the members that keep the supported version from becoming active: they run older code or are
     *     unreachable. If the supported version is active, the members that hold back the highest version of any member
     */
    public record Versions(int supported, int active, List<MemberId> awaited) {
        /** The versions of a state machine that declares none. */
        public static final Versions NONE = new Versions(0, 0, List.of());

        public Versions {
            awaited = List.copyOf(awaited);
        }
    }
}
