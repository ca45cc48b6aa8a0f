package dev.pando.lab.demo;

import dev.pando.Status;
import dev.pando.Status.MemberStatus;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.PandoFacade;
import dev.pando.internal.format.Roles;
import dev.pando.lab.process.Await;
import dev.pando.lab.process.Cluster;
import dev.pando.lab.process.MemberProcess;
import dev.pando.lab.process.ProgressLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/**
 * Performs the steps of a demo scenario, such as joins and kills, while clients keep appending. Waits for each step to
 * finish, then records it in the statistics and prints a progress message. Not thread-safe.
 */
final class ScenarioDriver {
    private final Cluster cluster;
    private final Senders senders;
    private final PandoFacade library;
    private final ScenarioStats stats;
    private final ProgressLog progressLog;
    private final Duration limit;
    private long killedNs;

    /** @param limit the timeout for each wait */
    ScenarioDriver(
            Cluster cluster,
            Senders senders,
            PandoFacade library,
            ScenarioStats stats,
            ProgressLog progressLog,
            Duration limit) {
        this.cluster = cluster;
        this.senders = senders;
        this.library = library;
        this.stats = stats;
        this.progressLog = progressLog;
        this.limit = limit;
    }

    Cluster cluster() {
        return cluster;
    }

    Duration limit() {
        return limit;
    }

    ScenarioStats stats() {
        return stats;
    }

    ProgressLog progressLog() {
        return progressLog;
    }

    /** Adds {@code count} members concurrently. */
    void join(int count) throws IOException, InterruptedException {
        List<MemberProcess> joined = cluster.join(count);
        joined.forEach(member -> stats.joined(member.startupTime()));
        Times times = new Times(joined.stream().map(MemberProcess::startupTime).toList());
        progressLog.print(
                "%,d joined; the slowest took %s, including process startup", count, Report.ms(times.longest()));
    }

    /** Makes the member leave, waits for it to exit and deletes its data, which is no longer usable. */
    void leave(MemberProcess member) throws IOException, InterruptedException {
        Duration took = cluster.leave(member);
        stats.left(took);
        member.deleteData();
        progressLog.print("%s left in %,d ms", member, took.toMillis());
    }

    /** Kills the member with SIGKILL unless it has just exited. {@link #awaitService} waits for a later append. */
    void kill(MemberProcess member) throws InterruptedException {
        killedNs = System.nanoTime();
        if (member.isRunning()) {
            stats.killed();
        }
        member.kill();
        senders.acknowledgements().mark(System.nanoTime());
    }

    /** Waits until an append submitted after the last kill is acknowledged. */
    void awaitService() throws InterruptedException {
        long acknowledgedNs = senders.acknowledgements().awaitFirstSinceMark(limit);
        Duration took = Duration.ofNanos(acknowledgedNs - killedNs);
        stats.failedOver(took);
        progressLog.print("appends resumed %,d ms after the kill", took.toMillis());
    }

    /** Shuts a member down gracefully and waits for its process to exit. */
    void close(MemberProcess member) throws InterruptedException {
        int exitCode = member.shutDown(limit);
        if (exitCode != 0) {
            throw member.failure(
                    exitCode < 0 ? "did not shut down within " + limit.toSeconds() + " s" : "failed during shutdown");
        }
        stats.closed();
    }

    /** Replaces a killed member with a new one. */
    MemberProcess replace(MemberProcess lost, boolean sameAddress) throws IOException, InterruptedException {
        MemberProcess member = cluster.replace(lost, sameAddress);
        stats.joined(member.startupTime());
        return member;
    }

    /**
     * Waits until the membership is exactly the running processes, and all are voters with every entry committed so
     * far.
     */
    void awaitAllVoters() throws InterruptedException {
        Set<String> expected = cluster.members().stream().map(MemberProcess::id).collect(Collectors.toSet());
        long committed = Await.value(() -> "a leader reports the membership", limit, cluster::status)
                .commitIndex();
        ReportedMembers reported = new ReportedMembers();
        Await.until(
                () -> String.format(
                        Locale.ROOT,
                        "the members are exactly %s, all voters with the first %,d entries; the leader reports %s",
                        cluster.members(),
                        committed,
                        reported),
                limit,
                () -> reported.update(cluster.status()) && reported.areVoters(expected, committed));
    }

    /** Compares the members' logs up to the current commit index. */
    void compareLogs() throws InterruptedException {
        long committed = Await.value(() -> "a leader reports its commit index", limit, cluster::status)
                .commitIndex();
        LogComparison.check(cluster.members(), committed, member -> EntrySource.of(library, member.address(), limit));
    }

    /** Waits until each sender is being served by the current members. */
    void awaitSenders() throws InterruptedException {
        senders.awaitEachAcknowledged(limit);
    }

    /**
     * Rethrows the failure of a completed operation, with its exit code.
     *
     * @param what describes the failure; it precedes the cause in the message
     */
    static void checkSucceeded(CompletableFuture<Void> operation, String what) {
        try {
            operation.join();
        } catch (CompletionException e) {
            ErrorReport failure = ErrorReport.of(e);
            throw new CommandException(failure.exitCode(), what + ": " + failure.message(), e);
        }
    }

    /** The membership that the leader last reported. */
    private static final class ReportedMembers {
        private List<MemberStatus> members = List.of();

        boolean update(Optional<Status> status) {
            status.ifPresent(known -> members = known.members());
            return status.isPresent();
        }

        boolean areVoters(Set<String> ids, long index) {
            return members.stream()
                            .map(member -> member.id().toString())
                            .collect(Collectors.toSet())
                            .equals(ids)
                    && members.stream()
                            .allMatch(member -> Roles.isVoter(member.role()) && member.matchIndex() >= index);
        }

        @Override
        public String toString() {
            return members.stream()
                    .map(member -> String.format(
                            Locale.ROOT,
                            "%s %s %s up to %d",
                            member.id().brief(),
                            member.role(),
                            member.state(),
                            member.matchIndex()))
                    .collect(Collectors.joining(", "));
        }
    }
}
