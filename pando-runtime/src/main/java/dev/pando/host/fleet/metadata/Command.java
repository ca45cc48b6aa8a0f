package dev.pando.host.fleet.metadata;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the metadata group's log: one change to the {@link Metadata}. Clients, hosts and the controller submit
 * commands, and {@link MetadataMachine} applies them. The {@linkplain dev.pando.host.fleet.metadata package comment}
 * defines the terms.
 *
 * <p>{@link RecordCodec} encodes these records by reflection, so their names and components are a stored format.
 */
public sealed interface Command {

    /** The commands that a client may send. */
    sealed interface OfClient extends Command {}

    /**
     * The commands that use the {@link Ledger}, the part of the metadata that records deletions and recoveries. They
     * need protocol level 4.
     */
    sealed interface OfLedger extends Command {}

    /** Records an operation. A retry has the same token, and is ignored. A deletion frees its names at once. */
    record Submit(long token, Goal goal) implements OfClient {}

    /** Cancels an operation, given by its id or token. */
    record Cancel(long operation) implements OfClient {}

    /** Lets a host receive replicas again, and cancels the operations that empty it. */
    record Undrain(String host) implements OfClient {}

    /**
     * Lists a host that has yet to report its replicas, so that the controller enrols it. If the address is listed
     * already, its host must enrol again only if {@code id} is given and differs from the recorded one.
     */
    record Expect(String host, @Nullable MemberId id) implements OfClient {}

    /** Forgets a host. */
    record RemoveHost(String host) implements OfClient {}

    /** Makes an orphan an ordinary group, if its name is free. */
    record Adopt(String name, ClusterId cluster) implements OfClient {}

    /** The first command of a fleet. It sets the fleet's identity, and the hosts that the fleet starts with. */
    record Init(Lineage lineage, List<HostRecord> expected) implements Command {}

    /** Enrols a host that has reported all its replicas, or updates its address or zone. */
    record Register(String host, MemberId id, String zone) implements Command {}

    /** Updates the members of groups. A fleet without a ledger also imports clusters that it has never registered. */
    record Report(String host, List<Sighting> replicas) implements Command {}

    /** A group as one of its replicas sees it. */
    record Sighting(GroupRecord group, @Nullable MemberId replica) {}

    /**
     * Records a cluster that is about to be created, before any of its replicas starts.
     *
     * @param token the operation that creates the cluster, or {@link #NO_OPERATION}
     * @param founder the host of the first replica
     */
    record Bind(String name, ClusterId cluster, long token, String founder) implements Command {
        /** The token of a cluster that a host creates for its own application, without the controller. */
        static final long NO_OPERATION = 0;
    }

    /** Makes a bound cluster the owner of its name. If several are bound to one name, the first to activate wins. */
    record Activate(GroupRecord group) implements Command {}

    /** Gives up a cluster, unless it was activated. */
    record Abandon(ClusterId cluster) implements Command {}

    /** Deletes a cluster without an operation, because a host is deleting its last replica. */
    record Forget(String name, ClusterId cluster) implements Command {}

    /** Wraps a controller's command with its term. It is rejected once a controller of a later term has sent one. */
    record Fenced(long term, Command command) implements Command {}

    /** A controller's first command. It abandons the clusters that earlier controllers were creating. */
    record TakeOver() implements Command {}

    /** Marks the hosts of a running operation as drained. */
    record Drain(long token) implements Command {}

    /** Adds to the progress of an operation, if that is still running. */
    record Advance(long token, Progress progress) implements Command {}

    /**
     * The first half of a merge: freezes this fleet's metadata, so that another fleet can absorb it.
     *
     * @param names the group names of the other fleet. The command is rejected if this fleet has one of them too
     */
    record Dissolve(Lineage into, Set<String> names) implements Command {}

    /** Takes over the hosts, groups and operations of a dissolved fleet. */
    record Absorb(Metadata dissolved) implements Command {}

    /** Starts the ledger. */
    record Upgrade() implements OfLedger {}

    /**
     * Follows {@link Init} in a fleet that replaces one whose metadata group has lost its quorum. It starts the ledger,
     * and takes over the group names of the old fleet, the predecessor.
     */
    record Rebuild(Origin origin, Metadata predecessor) implements OfLedger {}

    /** Records clusters that a host has and the fleet does not know. */
    record Import(List<Claim> claims) implements OfLedger {}

    /**
     * A cluster that a host asks the fleet to record. {@link NameChanges#decide} makes it an owner of its group name,
     * or an orphan, which keeps its data but does not serve.
     *
     * @param mayHaveOwned whether clients may have used the cluster under this name
     * @param succession the clusters that this one has replaced, for example in a recovery; or {@link Succession#NONE}
     * @param deposed the name's current owner, if this cluster replaces it and the host saw it without a quorum. It
     *     becomes an orphan if this cluster gets the name
     */
    record Claim(GroupRecord group, boolean mayHaveOwned, Succession succession, Optional<GroupRecord> deposed) {}

    /** Gives a name to a cluster and makes the others orphans, provided that the name still has the expected owners. */
    record Assign(String name, ClusterId cluster, Set<ClusterId> expectedOwners) implements OfClient, OfLedger {}

    /**
     * Requests that another fleet be merged into this one. If this fleet was rebuilt from that fleet, the command
     * instead confirms that the rebuild was a real recovery (see {@link Origin}).
     *
     * @param host the address of a host of the other fleet
     */
    record Invite(String host, ClusterId fleet) implements OfClient, OfLedger {}

    /**
     * Records whether this fleet was rebuilt from a copy of a data directory whose original still runs in the old fleet
     * (see {@link Origin}). It is ignored if {@code fleet} is another fleet, or if an operator has confirmed the
     * rebuild with {@link Invite}.
     */
    record MarkCopy(ClusterId fleet, boolean isCopy) implements OfClient, OfLedger {}

    /** Like {@link Dissolve}, for a merge that an operator has requested. */
    record Cede(Lineage into) implements OfLedger {}
}
