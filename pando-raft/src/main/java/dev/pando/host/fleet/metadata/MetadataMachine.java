package dev.pando.host.fleet.metadata;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.NoLeaderException;
import dev.pando.QueryType;
import dev.pando.Queryable;
import dev.pando.RaftException;
import dev.pando.StateMachine;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.ProtocolLevel;
import dev.pando.internal.Failures;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The state machine of the metadata group. Its only query returns the whole state, which is copied once per change. */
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
            if (state.lineage().isDissolved()
                    && !(command instanceof Command.Dissolve || command instanceof Command.Cede)) {
                throw new NoLeaderException("The fleet is merging into another. Retry shortly.");
            }
            return new Result(apply(command, groups), "", "");
        } catch (RaftException rejected) {
            return new Result(false, rejected.getClass().getName(), Failures.messageOf(rejected));
        } finally {
            publish(state.with(context.index(), state.term(), state.removals() + groups.removals(), state.lineage()));
        }
    }

    private boolean apply(Command command, GroupChanges groups) {
        HostChanges hosts = new HostChanges(state.hosts());
        OperationChanges operations = new OperationChanges(state, groups);
        if (command instanceof Command.Fenced fenced) {
            if (fenced.term() < state.term()) {
                throw new NoLeaderException("The controller of term " + fenced.term() + " was deposed.");
            }
            state = state.with(state.index(), fenced.term(), state.removals(), state.lineage());
            return apply(fenced.command(), groups);
        } else if (command instanceof Command.OfLedger change) {
            state = new LedgerChanges(state, groups).apply(change);
        } else if (command instanceof Command.TakeOver) {
            groups.abandon(binding -> binding.token() != 0);
        } else if (command instanceof Command.Submit submit) {
            operations.submit(submit.token(), submit.goal());
        } else if (command instanceof Command.Advance advance) {
            operations.advance(advance.token(), advance.progress());
        } else if (command instanceof Command.Cancel cancel) {
            return operations.cancel(cancel.operation());
        } else if (command instanceof Command.Bind binding) {
            groups.bind(binding);
        } else if (command instanceof Command.Activate activate) {
            operations.created(groups.activate(activate.group()));
        } else if (command instanceof Command.Abandon abandon) {
            groups.abandon(binding -> binding.cluster().equals(abandon.cluster()));
        } else if (command instanceof Command.Forget forget) {
            if (state.find(forget.name(), forget.cluster())
                    .filter(group -> !group.isOrphan())
                    .isPresent()) {
                operations.withdraw(Set.of(forget.name()));
            }
            groups.forget(forget.name(), forget.cluster());
        } else if (command instanceof Command.Adopt adopt) {
            groups.adopt(adopt.name(), adopt.cluster());
        } else if (command instanceof Command.Report report) {
            report.replicas().forEach(replica -> groups.report(report.host(), replica));
        } else if (command instanceof Command.Register register) {
            hosts.register(register);
            state.ledger().ifPresent(ledger -> {
                ledger.removeLostHost(register.host(), register.id());
                ledger.invitations().remove(register.host());
            });
        } else if (command instanceof Command.Expect expect) {
            hosts.expect(expect.host(), expect.id());
        } else if (command instanceof Command.Drain drain) {
            state.running()
                    .filter(operation -> operation.token() == drain.token())
                    .flatMap(operation -> operation.goal().hosts().stream())
                    .filter(state.hosts()::containsKey)
                    .forEach(host -> hosts.setDrained(host, true));
        } else if (command instanceof Command.Undrain undrain) {
            hosts.setDrained(undrain.host(), false);
            operations.cancelDrainsOf(undrain.host());
        } else if (command instanceof Command.RemoveHost remove) {
            groups.abandon(binding -> binding.founder().equals(remove.host()));
            return removeHost(remove.host());
        } else if (command instanceof Command.Init init) {
            setLineage(init.lineage());
            init.expected().forEach(host -> state.hosts().putIfAbsent(host.address(), host));
        } else if (command instanceof Command.Dissolve dissolve) {
            dissolve(dissolve.into(), dissolve.names());
        } else {
            absorb(((Command.Absorb) command).dissolved(), groups, operations);
        }
        return true;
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

    /** A fleet that awaits hosts may be absorbing another. It yields only to a lower id, so no two absorb each other. */
    private void dissolve(Lineage into, Set<String> names) {
        Lineage own = state.lineage();
        if (own.isDissolved()) {
            return;
        }
        own.checkMayMerge(state.groups().keySet(), into, names);
        if (state.ledger().isPresent()) {
            state.checkMayDissolveInto(into);
        }
        if (!state.whyIncomplete().isEmpty() && own.id().high() <= into.id().high()) {
            throw new NoLeaderException(state.whyIncomplete());
        }
        setLineage(own.dissolvedInto(into.id()));
    }

    private void absorb(Metadata other, GroupChanges groups, OperationChanges operations) {
        Lineage own = state.lineage();
        Lineage its = other.lineage();
        if (own.predecessors().contains(its.id())
                || !(own.id().equals(its.successor()) || own.predecessors().contains(its.successor()))) {
            return;
        }
        List<ClusterId> id = List.of(its.id());
        setLineage(new Lineage(
                own.id(),
                own.isDeclared(),
                own.successor(),
                Stream.of(own.merged(), its.merged(), id).flatMap(List::stream).toList(),
                Stream.of(own.predecessors(), its.predecessors(), id)
                        .flatMap(List::stream)
                        .toList()));
        Ledger ledger = state.ledger().orElse(null);
        if (ledger != null) {
            state = new LedgerChanges(state, groups).absorb(ledger, other);
        } else {
            other.hosts().forEach((address, host) -> state.hosts()
                    .merge(address, host, (ours, theirs) -> ours.isAwaited() ? theirs : ours));
            other.allGroups()
                    .filter(group ->
                            !own.hasIssued(group.cluster()) && !state.imported().contains(group.cluster()))
                    .forEach(groups::put);
        }
        state.imported().addAll(other.imported());
        other.operations()
                .values()
                .forEach(operation -> operations.add(operation.token(), operation.goal(), operation.progress()));
        if (ledger != null) {
            operations.spareRecordedClusters();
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
