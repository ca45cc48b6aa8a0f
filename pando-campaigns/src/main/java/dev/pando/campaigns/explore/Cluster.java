package dev.pando.campaigns.explore;

import dev.pando.core.CoreOptions;
import dev.pando.core.Event;
import dev.pando.core.HardState;
import dev.pando.core.RaftCore;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The explored cluster: its members, which are numbered from 0, and their initial states. */
final class Cluster {
    private static final long GROUP = 7;
    private static final int MUCH = 1 << 30;
    private static final DiskState NOTHING = new DiskState(HardState.INITIAL, Logs.EMPTY, 0);

    final Bounds bounds;
    final CoreOptions options;
    final Logs logs = new Logs();

    Cluster(Bounds bounds) {
        this.bounds = bounds;
        options =
                new CoreOptions(1, 3, 1, bounds.bytesPerRequest(), bounds.window(), MUCH, MUCH, MUCH, bounds.preVote());
    }

    static MemberId id(int member) {
        return new MemberId(0, member + 1);
    }

    static int number(MemberId id) {
        return (int) id.low() - 1;
    }

    static Server server(int member) {
        return new Server(id(member), "host" + (member + 1) + ":1");
    }

    /** Returns the highest term of any member in the initial state. */
    private long firstTerm() {
        return switch (bounds.start()) {
            case BLANK -> 0;
            case FORMED -> 1;
            case LED, JOINING, REPLICATED -> 2;
            case UNEQUAL_LOGS -> 3;
        };
    }

    /** Returns the highest term that any member may reach. */
    long lastTerm() {
        return firstTerm() + bounds.terms();
    }

    /** Starts a member from the contents of its disk. */
    RaftCore start(MemberId self, DiskState disk) {
        return new RaftCore(options, GROUP, self, disk.hardState(), disk.stored(logs), MemberStep.RANDOM_SEED);
    }

    List<ExploredMember> initial() {
        List<ExploredMember> members = new ArrayList<>();
        for (int i = 0; i < bounds.members(); i++) {
            DiskState disk = initialDisk(i);
            members.add(new ExploredMember(settled(start(id(i), disk)), disk, disk.log(), List.of(), List.of()));
        }
        return members;
    }

    /**
     * Advances a new core by an election timeout so that it grants votes. A member restarted after a crash does not
     * grant them at first.
     */
    private RaftCore settled(RaftCore started) {
        RaftCore core = started;
        for (int i = 0; i < options.electionTicks() && !isAlone(core); i++) {
            core.step(new Event.Tick());
            core = core.copyWithTimerStarted(MemberStep.RANDOM_SEED);
        }
        return core;
    }

    /** Returns whether the member is the only voter, which campaigns immediately. */
    private static boolean isAlone(RaftCore core) {
        Configuration configuration = core.configuration().configuration();
        return configuration.voters().size() == 1 && configuration.isVoter(core.self());
    }

    private DiskState initialDisk(int member) {
        int formed = logs.append(Logs.EMPTY, configuration());
        return switch (bounds.start()) {
            case BLANK -> NOTHING;
            case FORMED, LED, REPLICATED -> new DiskState(new HardState(1, null), formed, 1);
            case JOINING -> isVoter(member) ? new DiskState(new HardState(1, null), formed, 1) : NOTHING;
            case UNEQUAL_LOGS ->
                switch (member) {
                    case 0 ->
                        new DiskState(new HardState(2, id(0)), logs.append(formed, List.of(noop(2, 2), noop(3, 2))), 1);
                    case 1 -> new DiskState(new HardState(3, id(2)), formed, 1);
                    default -> new DiskState(new HardState(3, id(2)), logs.append(formed, noop(2, 3)), 1);
                };
        };
    }

    /** Returns the log that is committed in the initial state. */
    int committed() {
        return bounds.start() == Start.BLANK ? Logs.EMPTY : logs.append(Logs.EMPTY, configuration());
    }

    private LogEntry configuration() {
        Server[] voters = IntStream.range(0, bounds.members())
                .filter(this::isVoter)
                .mapToObj(Cluster::server)
                .toArray(Server[]::new);
        Configuration configuration = Configuration.of(voters);
        if (bounds.start() == Start.REPLICATED) {
            configuration = configuration.withReplica(server(bounds.members() - 1));
        }
        return LogEntry.encode(GROUP, 1, 1, 0, Proposal.configuration(configuration.encode()));
    }

    private boolean isVoter(int member) {
        boolean isLastNone = bounds.start() == Start.JOINING || bounds.start() == Start.REPLICATED;
        return !isLastNone || member < bounds.members() - 1;
    }

    private static LogEntry noop(long index, long term) {
        return LogEntry.encode(GROUP, index, term, 0, Proposal.noop());
    }
}
