package dev.pando.host.fleet.metadata;

import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import java.util.List;

/**
 * Applies the commands that need the {@link Ledger}: those that rebuild a fleet, merge two fleets, or decide which
 * cluster owns a name. Runs in {@link MetadataMachine}. The {@linkplain dev.pando.host.fleet.metadata package comment}
 * defines the terms.
 *
 * <p>The methods change the state's collections in place. Its other components are immutable, so each method also
 * returns the state to continue with. A method that rejects a command throws before it has changed anything.
 *
 * <p>The ledger holds the <em>evidence</em> of past events: <em>tombstones</em> (the ids of deleted clusters),
 * <em>successions</em> (which cluster replaced which), and lost hosts. In a merge, one fleet <em>dissolves</em>, which
 * freezes its metadata, and the other <em>absorbs</em> that. Each fleet's {@link Lineage} records this.
 */
record LedgerChanges(Metadata state, GroupChanges groups) {
    Metadata apply(Command.OfLedger command) {
        if (command instanceof Command.Upgrade) {
            return startLedger();
        } else if (command instanceof Command.Rebuild rebuild) {
            return rebuild(rebuild.origin(), rebuild.predecessor());
        }
        Ledger ledger = state.ledger().orElseThrow(() -> new NotDoneException(Ledger.REQUIRED));
        NameChanges names = new NameChanges(state, ledger, groups);
        if (command instanceof Command.Import found) {
            found.claims().forEach(names::decide);
            return state;
        } else if (command instanceof Command.Assign decision) {
            names.assign(decision);
            return state;
        } else if (command instanceof Command.Invite invite) {
            return invite(ledger, invite);
        } else if (command instanceof Command.MarkCopy mark) {
            return markCopy(ledger, mark);
        }
        return cede(ledger, ((Command.Cede) command).into());
    }

    private Metadata startLedger() {
        if (state.ledger().isPresent()) {
            return state;
        }
        boolean hasEarlierDeletions = state.removals() > 0;
        return state.withLedger(Ledger.empty(hasEarlierDeletions));
    }

    /** Fills the metadata of a new fleet from that of its predecessor, the fleet that has lost its quorum. */
    private Metadata rebuild(Origin origin, Metadata predecessor) {
        Ledger ledger = Ledger.empty(/* hasEarlierDeletions= */ false).withOrigin(origin);
        NameChanges names = new NameChanges(state, ledger, groups);
        names.inherit(predecessor);
        names.inheritBindings(predecessor);
        predecessor.ledger().ifPresent(earlier -> copyEvidence(earlier, ledger));
        for (HostRecord host : state.hosts().values()) {
            if (!origin.survivors().contains(host.address())) {
                ledger.addLostHost(host);
            }
        }
        Metadata rebuilt = state.withLedger(ledger);

        // The predecessor's operations do not continue, so its restores return the names that they had reserved.
        GroupChanges rebuiltGroups = new GroupChanges(rebuilt);
        predecessor.running().forEach(operation -> rebuiltGroups.release(operation.goal()));
        return rebuilt;
    }

    private static void copyEvidence(Ledger from, Ledger to) {
        from.tombstones().forEach(to::addTombstone);
        from.lostHosts().forEach(to::addLostHost);
        from.successions().forEach((cluster, theirs) -> {
            Succession ours = to.successions().get(cluster);
            Succession combined = ours == null ? theirs : ours.replacing(theirs.predecessors());
            to.successions().put(cluster, combined);
        });
    }

    /** Records an operator's request to merge another fleet into this one. The controller then contacts the host. */
    private Metadata invite(Ledger ledger, Command.Invite invite) {
        Lineage own = state.lineage();
        if (own.id().equals(invite.fleet()) || own.merged().contains(invite.fleet())) {
            return state;
        }
        if (own.predecessors().contains(invite.fleet())) {
            // Inviting the fleet that this one was rebuilt from confirms that the rebuild was a real recovery.
            Origin confirmed = new Origin(ledger.origin().survivors(), List.of(), /* isCopy= */ false);
            return state.withLedger(ledger.withOrigin(confirmed));
        }
        ledger.invitations().put(invite.host(), invite.fleet());
        state.hosts().put(invite.host(), HostRecord.expected(invite.host()));
        return state;
    }

    /** Records whether this fleet was rebuilt from a copied directory. Only a relocated directory can be a copy. */
    private Metadata markCopy(Ledger ledger, Command.MarkCopy mark) {
        Origin origin = ledger.origin();
        if (!mark.fleet().equals(state.lineage().id()) || origin.relocations().isEmpty()) {
            return state;
        }
        return state.withLedger(ledger.withOrigin(new Origin(origin.survivors(), origin.relocations(), mark.isCopy())));
    }

    /**
     * Dissolves this fleet for a merge that an operator has requested. Two fleets may have invited each other, and must
     * not both dissolve. A fleet with an open invitation therefore dissolves only into a fleet with a lower id.
     */
    private Metadata cede(Ledger ledger, Lineage into) {
        Lineage own = state.lineage();
        if (own.isDissolved()) {
            return state;
        }
        own.checkHasNotAbsorbed(into);
        if (!ledger.invitations().isEmpty() && own.id().high() <= into.id().high()) {
            throw new NoLeaderException("Fleet " + own.id() + " is absorbing another fleet. Retry shortly.");
        }
        return state.with(state.index(), state.term(), state.removals(), own.dissolvedInto(into.id()));
    }

    /** Takes over the hosts, names and evidence of a dissolved fleet. */
    Metadata absorb(Ledger ledger, Metadata other) {
        new NameChanges(state, ledger, groups).inherit(other);
        // The dissolved fleet can no longer finish the clusters that it was creating.
        other.bindings().keySet().forEach(ledger::addTombstone);
        for (HostRecord theirs : other.hosts().values()) {
            boolean isLost = !theirs.isEnrolled() && ledger.listsAsLost(theirs.address());
            HostRecord ours = state.hosts().get(theirs.address());
            boolean isEnrolledHere = ours != null && ours.isEnrolled();
            if (!isLost && !isEnrolledHere) {
                state.hosts().put(theirs.address(), theirs);
            }
        }
        other.ledger().ifPresent(theirs -> copyEvidence(theirs, ledger));
        state.hosts().values().stream()
                .filter(HostRecord::isEnrolled)
                .forEach(host -> ledger.removeLostHost(host.address(), host.id()));
        ledger.invitations().values().removeIf(other.lineage().id()::equals);
        boolean hasAllTombstones = other.ledger().map(Ledger::isComplete).orElse(other.removals() == 0);
        return hasAllTombstones ? state : state.withLedger(ledger.withEarlierDeletions());
    }
}
