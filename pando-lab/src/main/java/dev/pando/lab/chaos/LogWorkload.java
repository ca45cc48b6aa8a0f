package dev.pando.lab.chaos;

import dev.pando.Appended;
import dev.pando.Listener;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.lab.chaos.Call.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * A chaos workload in which clients append to a Raft log without state machines, and two of them also stream its
 * entries throughout the run. The log is never compacted.
 */
final class LogWorkload implements Workload.WithReplica {
    /** The limit per run, because every member and the checker keep all appends. */
    static final int MAX_APPENDS = 1_000_000;

    /** An upper bound on the disk space per append, including the overhead of small segments and their indexes. */
    static final int DISK_BYTES_PER_APPEND = 400;

    private final Calls calls;
    private final AtomicLong lastValue = new AtomicLong();
    private final AtomicLong lastAcknowledgedIndex = new AtomicLong();
    private final List<LogRecorder> listeners = new ArrayList<>();
    private final List<ObservedLog> ofMembers = new ArrayList<>();

    LogWorkload(Calls calls) {
        this.calls = calls;
    }

    @Override
    public String label() {
        return "append to the log, and two of them listen to it";
    }

    @Override
    public RaftOptions register(RaftOptions options) {
        return options;
    }

    @Override
    public Runnable client(Member replica) {
        listeners.add(LogRecorder.to(replica.log().listen(1), "the listener at the read replica"));
        return () -> append(0, replica.log()::append);
    }

    @Override
    public Runnable client(int number, PandoClient connection) {
        if (number == 1) {
            listeners.add(LogRecorder.to(connection.tail(1, true), "the listener of client 1"));
        }
        return () -> append(number, connection::append);
    }

    private void append(int client, Function<byte[], Appended> log) {
        long value = lastValue.incrementAndGet();
        long startNs = calls.nowNs();
        try {
            Appended where =
                    log.apply(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
            calls.add(new AppendCall(client, value, where, startNs, calls.nowNs(), Outcome.OK));
            lastAcknowledgedIndex.accumulateAndGet(where.index(), Math::max);
        } catch (RaftException e) {
            calls.add(new AppendCall(client, value, null, startNs, calls.nowNs(), Outcome.after(e)));
        }
    }

    @Override
    public void readThrough(String member, int number, PandoClient connection) throws InterruptedException {
        try (Listener all = connection.tail(1, true)) {
            ofMembers.add(LogRecorder.to(all, member).upTo(lastAcknowledgedIndex.get()));
        }
    }

    @Override
    public List<String> violations() throws InterruptedException {
        List<ObservedLog> logs = new ArrayList<>(ofMembers);
        for (LogRecorder recorder : listeners) {
            logs.add(recorder.upTo(lastAcknowledgedIndex.get()));
        }
        return LogChecker.violations(calls.ended(AppendCall.class), logs);
    }
}
