package dev.pando.host.fleet.metadata;

import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import java.util.List;

/**
 * Applies the commands that use the {@link Ledger}. Each method throws before it changes anything, and returns the state
 * to continue with. Runs in the state machine.
 */
record LedgerChanges(Metadata state, GroupChanges groups) {
    Metadata apply(Command.OfLedger command) {
        if (command instanceof Command.Upgrade) {
            return state.ledger().isPresent() ? state : state.withLedger(Ledger.empty(state.removals() > 0));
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

    private Metadata rebuild(Origin origin, Metadata predecessor) {
        Ledger ledger = Ledger.empty(false).withOrigin(origin);
        NameChanges names = new NameChanges(state, ledger, groups);
        names.inherit(predecessor);
        names.inheritBindings(predecessor);
        predecessor.ledger().ifPresent(earlier -> copyEvidence(earlier, ledger));
        state.hosts().values().stream()
                .filter(host -> !origin.survivors().contains(host.address()))
                .forEach(ledger::addLostHost);
        Metadata rebuilt = state.withLedger(ledger);
        predecessor.running().map(OperationRecord::goal).forEach(new GroupChanges(rebuilt)::release);
        return rebuilt;
    }

    private static void copyEvidence(Ledger from, Ledger to) {
        from.tombstones().forEach(to::addTombstone);
        from.lostHosts().forEach(to::addLostHost);
        from.successions().forEach((cluster, succession) -> to.successions()
                .merge(cluster, succession, (ours, theirs) -> ours.replacing(theirs.predecessors())));
    }

    private Metadata invite(Ledger ledger, Command.Invite invite) {
        Lineage own = state.lineage();
        if (own.id().equals(invite.fleet()) || own.merged().contains(invite.fleet())) {
            return state;
        }
        if (own.predecessors().contains(invite.fleet())) {
            return state.withLedger(ledger.withOrigin(new Origin(ledger.origin().survivors(), List.of(), false)));
        }
        ledger.invitations().put(invite.host(), invite.fleet());
        state.hosts().put(invite.host(), HostRecord.expected(invite.host()));
        return state;
    }

    private Metadata markCopy(Ledger ledger, Command.MarkCopy mark) {
        Origin origin = ledger.origin();
        if (!mark.fleet().equals(state.lineage().id()) || origin.relocations().isEmpty()) {
            return state;
        }
        return state.withLedger(ledger.withOrigin(new Origin(origin.survivors(), origin.relocations(), mark.isCopy())));
    }

    /** A fleet that has invited another yields only to a lower id, so that no two absorb each other. */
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
        other.bindings().keySet().forEach(ledger::addTombstone);
        for (HostRecord theirs : other.hosts().values()) {
            if (theirs.isEnrolled() || !ledger.listsAsLost(theirs.address())) {
                state.hosts().merge(theirs.address(), theirs, (ours, unused) -> ours.isEnrolled() ? ours : theirs);
            }
        }
        other.ledger().ifPresent(theirs -> copyEvidence(theirs, ledger));
        state.hosts().values().stream()
                .filter(HostRecord::isEnrolled)
                .forEach(host -> ledger.removeLostHost(host.address(), host.id()));
        ledger.invitations().values().removeIf(other.lineage().id()::equals);
        boolean isComplete = other.ledger().map(Ledger::isComplete).orElse(other.removals() == 0);
        return isComplete ? state : state.withLedger(ledger.withEarlierDeletions());
    }
}
