package dev.pando.testkit.workload;

import dev.pando.Appended;
import dev.pando.Entry;
import dev.pando.core.entry.LogEntry;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.ProgramUnderTest;
import dev.pando.testkit.Violation;
import dev.pando.testkit.cluster.Cluster;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** A workload that runs a {@link ProgramUnderTest} on every simulated host, with clients that append its payloads. */
public final class ProgramLoad<P> implements Load {
    private final ProgramUnderTest<P> test;
    private final SeededRandom random;
    private final Map<SimulatedMachine, P> programs = new LinkedHashMap<>();
    private final Map<SimulatedMachine, EntryList> lists = new LinkedHashMap<>();
    private final List<Acknowledged> acknowledged = new ArrayList<>();
    private final MemberCalls calls;

    private record Acknowledged(ByteBuffer payload, Appended where) {}

    public ProgramLoad(World world, Cluster cluster, Plan.Workload plan, int maxOperations, ProgramUnderTest<P> test) {
        this.test = test;
        this.random = world.newRandom("program's clients");
        this.calls = new MemberCalls(world, cluster, plan, maxOperations, random, this::append);
    }

    @Override
    public void memberStarted(SimulatedMachine machine, LocalMember member, Executor executor) {
        lists.put(machine, EntryList.of(member, executor, entry -> {}));
        executor.execute(() -> programs.put(machine, test.start(member, executor)));
    }

    @Override
    public void memberEnded(SimulatedMachine machine) {
        lists.remove(machine);
        programs.remove(machine);
    }

    @Override
    public void memberStopped(SimulatedMachine machine) {
        memberEnded(machine);
    }

    @Override
    public void begin(List<String> addresses) {
        calls.begin();
    }

    private CompletableFuture<Appended> append(LocalMember member) {
        byte[] payload = test.payload(random);
        CompletableFuture<Appended> append = member.log().appendAsync(payload.clone());
        append.whenComplete((where, failure) -> {
            if (where != null) {
                acknowledged.add(new Acknowledged(ByteBuffer.wrap(payload), where));
            }
        });
        return append;
    }

    @Override
    public void stop() {
        calls.stop();
    }

    @Override
    public int open() {
        return calls.open();
    }

    @Override
    public long completed() {
        return acknowledged.size();
    }

    @Override
    public boolean isAt(SimulatedMachine machine, long index) {
        return entries(machine).size() == index;
    }

    private List<Entry> entries(SimulatedMachine machine) {
        EntryList list = lists.get(machine);
        return list == null ? List.of() : list.entries();
    }

    @Override
    public void checkIsSame(SimulatedMachine machine, List<LogEntry> committed) {
        EntryList.checkIsSame(machine, entries(machine), committed);
    }

    @Override
    public List<CompletableFuture<?>> probes(List<SimulatedMachine> machines) {
        return calls.callEach(machines);
    }

    @Override
    public void verify(List<LogEntry> committed) {
        List<Entry> log = committed.stream().map(Entry::new).toList();
        for (Acknowledged append : acknowledged) {
            Appended where = append.where();
            boolean isThere = where.index() <= log.size()
                    && log.get((int) where.index() - 1).term() == where.term()
                    && ByteBuffer.wrap(log.get((int) where.index() - 1).payload())
                            .equals(append.payload());
            if (!isThere) {
                throw new Violation(
                        "acknowledged writes", "the append acknowledged at " + where + " is not in the log");
            }
        }
        try {
            test.check(log, List.copyOf(programs.values()));
        } catch (Violation violation) {
            throw violation;
        } catch (AssertionError wrong) {
            throw new Violation("Program", String.valueOf(wrong.getMessage()), wrong);
        }
    }
}
