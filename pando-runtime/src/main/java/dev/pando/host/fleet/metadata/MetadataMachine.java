package dev.pando.host.fleet.metadata;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.NoLeaderException;
import dev.pando.QueryType;
import dev.pando.Queryable;
import dev.pando.RaftException;
import dev.pando.StateMachine;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.Failures;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of the metadata group, the hidden Raft group in which a fleet records its hosts, groups and
 * operations. The {@linkplain dev.pando.host.fleet.metadata package comment} defines the terms.
 *
 * <p>This class passes most commands on to {@link GroupChanges}, {@link HostChanges}, {@link OperationChanges} or
 * {@link LedgerChanges}, which change the {@link Metadata} in place. They reject a command by throwing, and the
 * exception becomes the command's {@link Result}. The only query returns a copy of the whole state.
 *
 * <p>A fleet that merges into another is <em>dissolved</em>, which its {@link Lineage} records. It then rejects every
 * command but a repeated dissolution, so that the other fleet absorbs its final state. The {@link Ledger} records
 * deletions, recoveries and lost hosts. A <em>binding</em> records a cluster that is being created.
 */
public final class MetadataMachine
        implements StateMachine<Command, MetadataMachine.Result>, Queryable<String, Metadata> {
    public static final MachineType<Command, Result> TYPE =
            new MachineType<>("fleet", new CommandCodec(), new RecordCodec<>(Result.class) {
                /** Ignores the message, which another version may word differently. */
                @Override
                public long resultChecksum(byte[] encoded) {
                    return decode(encoded).exception().hashCode();
                }
            });

    static final QueryType<String, Metadata> STATE =
            new QueryType<>(Codec.strings(), new RecordCodec<>(Metadata.class));

    private static final int SNAPSHOT_FORMAT = 1;

    private final Runnable onChange;
    private Metadata state = Metadata.EMPTY.copy();

    /** The copy of the state that queries share; null if no query has run since the last change. */
    private @Nullable Metadata published;

    /**
     * The outcome of a command.
     *
     * @param wasFound false if the host to remove was unknown, or the operation to cancel had ended
     * @param exception the class name of the exception that rejected the command; otherwise empty
     */
    public record Result(boolean wasFound, String exception, String message) {}

    private static final class CommandCodec extends RecordCodec<Command> {
        CommandCodec() {
            super(Command.class);
        }

        @Override
        public int requiredProtocolLevel(Command command) {
            if (command instanceof Command.Fenced fenced) {
                return requiredProtocolLevel(fenced.command());
            }
            return command instanceof Command.OfLedger ? FeatureLevel.FLEET_LEDGER : ProtocolLevel.LOWEST;
        }
    }

    /** @param onChange runs after each change; must not block */
    public MetadataMachine(Runnable onChange) {
        this.onChange = onChange;
    }

    @Override
    public Result apply(CommandContext context, Command command) {
        GroupChanges groups = new GroupChanges(state);
        try {
            boolean isDissolution = command instanceof Command.Dissolve || command instanceof Command.Cede;
            if (state.lineage().isDissolved() && !isDissolution) {
                throw new NoLeaderException("The fleet is merging into another. Retry shortly.");
            }
            boolean wasFound = dispatch(command, groups);
            return new Result(wasFound, "", "");
        } catch (RaftException rejected) {
            return new Result(false, rejected.getClass().getName(), Failures.messageOf(rejected));
        } finally {
            long removals = state.removals() + groups.removals();
            publish(state.with(context.index(), state.term(), removals, state.lineage()));
        }
    }

    /** Applies a command, and returns {@link Result#wasFound}. */
    private boolean dispatch(Command command, GroupChanges groups) {
        HostChanges hosts = new HostChanges(state.hosts());
        OperationChanges operations = new OperationChanges(state, groups);
        switch (command) {
            case Command.Fenced fenced -> {
                acceptControllerTerm(fenced.term());
                return dispatch(fenced.command(), groups);
            }
            case Command.OfLedger change -> state = new LedgerChanges(state, groups).apply(change);
            case Command.TakeOver _ -> groups.abandon(binding -> binding.token() != Command.Bind.NO_OPERATION);
            case Command.Submit submit -> operations.submit(submit.token(), submit.goal());
            case Command.Advance advance -> operations.advance(advance.token(), advance.progress());
            case Command.Cancel cancel -> {
                return operations.cancel(cancel.operation());
            }
            case Command.Bind binding -> groups.bind(binding);
            case Command.Activate activate -> {
                Command.Bind binding = groups.activate(activate.group());
                operations.created(binding);
            }
            case Command.Abandon abandon ->
                groups.abandon(binding -> binding.cluster().equals(abandon.cluster()));
            case Command.Forget forget -> forget(forget, groups, operations);
            case Command.Adopt adopt -> groups.adopt(adopt.name(), adopt.cluster());
            case Command.Report report -> report.replicas().forEach(replica -> groups.report(report.host(), replica));
            case Command.Register register -> register(register, hosts);
            case Command.Expect expect -> hosts.expect(expect.host(), expect.id());
            case Command.Drain drain -> markDrained(drain.token(), hosts);
            case Command.Undrain undrain -> {
                hosts.setDrained(undrain.host(), false);
                operations.cancelDrainsOf(undrain.host());
            }
            case Command.RemoveHost remove -> {
                groups.abandon(binding -> binding.founder().equals(remove.host()));
                return removeHost(remove.host());
            }
            case Command.Init init -> {
                setLineage(init.lineage());
                init.expected().forEach(host -> state.hosts().putIfAbsent(host.address(), host));
            }
            case Command.Dissolve dissolve -> dissolve(dissolve.into(), dissolve.names());
            case Command.Absorb absorb -> absorb(absorb.dissolved(), groups, operations);
        }
        return true;
    }

    /** Rejects the command of a deposed controller: one whose successor has already committed a command. */
    private void acceptControllerTerm(long term) {
        if (term < state.term()) {
            throw new NoLeaderException("The controller of term " + term + " was deposed.");
        }
        state = state.with(state.index(), term, state.removals(), state.lineage());
    }

    private void forget(Command.Forget command, GroupChanges groups, OperationChanges operations) {
        boolean isOwner = state.owners(command.name()).contains(command.cluster());
        if (isOwner) {
            operations.withdraw(Set.of(command.name()));
        }
        groups.forget(command.name(), command.cluster());
    }

    private void register(Command.Register command, HostChanges hosts) {
        hosts.register(command);
        state.ledger().ifPresent(ledger -> {
            ledger.removeLostHost(command.host(), command.id());
            ledger.invitations().remove(command.host());
        });
    }

    /** Marks the hosts that an operation empties as drained, if the operation is still running. */
    private void markDrained(long token, HostChanges hosts) {
        state.running()
                .filter(operation -> operation.token() == token)
                .flatMap(operation -> operation.goal().hosts().stream())
                .filter(state.hosts()::containsKey)
                .forEach(host -> hosts.setDrained(host, true));
    }

    private boolean removeHost(String address) {
        HostRecord removed = state.hosts().remove(address);
        if (removed == null) {
            return false;
        }
        state.ledger().ifPresent(ledger -> {
            ledger.invitations().remove(address);
            if (removed.id() != null) {
                ledger.addLostHost(removed);
            }
        });
        return true;
    }

    /** The first half of a merge: freezes this fleet, so that another can absorb it. */
    private void dissolve(Lineage into, Set<String> names) {
        Lineage own = state.lineage();
        if (own.isDissolved()) {
            return;
        }
        own.checkMayMerge(state.groups().keySet(), into, names);
        if (state.ledger().isPresent()) {
            state.checkMayDissolveInto(into);
        }
        // A fleet that awaits hosts may be trying to absorb the other fleet. Only the higher id dissolves then.
        boolean awaitsHosts = !state.whyIncomplete().isEmpty();
        if (awaitsHosts && own.id().high() <= into.id().high()) {
            throw new NoLeaderException(state.whyIncomplete());
        }
        setLineage(own.dissolvedInto(into.id()));
    }

    /** The second half of a merge: takes over the hosts, groups and operations of a dissolved fleet. */
    private void absorb(Metadata other, GroupChanges groups, OperationChanges operations) {
        Lineage own = state.lineage();
        Lineage dissolved = other.lineage();
        boolean isAlreadyAbsorbed = own.predecessors().contains(dissolved.id());
        boolean isMeantForThisFleet =
                own.id().equals(dissolved.successor()) || own.predecessors().contains(dissolved.successor());
        if (isAlreadyAbsorbed || !isMeantForThisFleet) {
            return;
        }
        setLineage(combine(own, dissolved));
        Ledger ledger = state.ledger().orElse(null);
        if (ledger != null) {
            state = new LedgerChanges(state, groups).absorb(ledger, other);
        } else {
            absorbWithoutLedger(other, own, groups);
        }
        state.imported().addAll(other.imported());
        for (OperationRecord operation : other.operations().values()) {
            operations.add(operation.token(), operation.goal(), operation.progress());
        }
        if (ledger != null) {
            operations.spareRecordedClusters();
        }
    }

    private static Lineage combine(Lineage own, Lineage dissolved) {
        List<ClusterId> dissolvedId = List.of(dissolved.id());
        List<ClusterId> merged = Stream.of(own.merged(), dissolved.merged(), dissolvedId)
                .flatMap(List::stream)
                .toList();
        List<ClusterId> predecessors = Stream.of(own.predecessors(), dissolved.predecessors(), dissolvedId)
                .flatMap(List::stream)
                .toList();
        return new Lineage(own.id(), own.isDeclared(), own.successor(), merged, predecessors);
    }

    private void absorbWithoutLedger(Metadata other, Lineage beforeMerge, GroupChanges groups) {
        other.hosts().forEach((address, theirs) -> {
            HostRecord ours = state.hosts().get(address);
            if (ours == null || ours.isAwaited()) {
                state.hosts().put(address, theirs);
            }
        });
        for (GroupRecord group : other.allGroups().toList()) {
            boolean wasRegisteredHere =
                    beforeMerge.hasIssued(group.cluster()) || state.imported().contains(group.cluster());
            if (!wasRegisteredHere) {
                groups.put(group);
            }
        }
    }

    private void setLineage(Lineage lineage) {
        state = state.with(state.index(), state.term(), state.removals(), lineage);
    }

    private void publish(Metadata changed) {
        state = changed;
        published = null;
        onChange.run();
    }

    @Override
    public QueryType<String, Metadata> queryType() {
        return STATE;
    }

    @Override
    public Metadata read(String query) {
        if (published == null) {
            published = state.copy();
        }
        return published;
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        out.write(SNAPSHOT_FORMAT);
        out.write(STATE.results().encode(state));
    }

    @Override
    public void restore(InputStream in) throws IOException {
        int format = in.read();
        if (format != SNAPSHOT_FORMAT) {
            throw new IOException(
                    "The fleet's snapshot has format " + format + ", which needs a newer version of Pando.");
        }
        publish(STATE.results().decode(in.readAllBytes()).copy());
    }
}
