package dev.pando.cli.member;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.Status;
import dev.pando.Status.MemberStatus;
import dev.pando.cli.output.Progress;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.Poller;
import dev.pando.transport.TlsOptions;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shows how much of the log a member has that joins. It can't say so itself before it has joined, so the cluster is asked: its
 * leader knows.
 */
final class JoinProgress {
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final CliContext environment;
    private final List<String> via;
    private final @Nullable TlsOptions tls;
    private final String port;
    private @Nullable PandoClient client;
    private @Nullable Progress progress;

    private JoinProgress(CliContext environment, List<String> via, RaftOptions options, String listen) {
        this.environment = environment;
        this.via = via;
        this.tls = options.tls();
        String advertised = options.advertise();
        String address = advertised == null ? listen : advertised;
        this.port = address.substring(address.lastIndexOf(':'));
    }

    /**
     * Has a member join, and shows meanwhile how far it is, if anybody watches.
     *
     * @param via members of the cluster
     * @param options the member's
     */
    static Member during(
            CliContext environment, List<String> via, RaftOptions options, String listen, Supplier<Member> join) {
        if (!environment.terminal()) {
            return join.get();
        }
        JoinProgress progress = new JoinProgress(environment, via, options, listen);
        Poller polling = Poller.every(progress::look);
        try {
            return join.get();
        } finally {
            polling.close();
            progress.end();
        }
    }

    /** Runs on the polling thread. */
    private synchronized void look() {
        try {
            if (client == null) {
                client = environment.library().connect(via, PATIENCE, tls);
            }
            Status status = client.status();
            status.members().stream()
                    .filter(member ->
                            member.role().equals("learner") || member.role().equals("replica"))
                    .filter(member -> member.address().endsWith(port))
                    .findFirst()
                    .ifPresent(joiner -> show(joiner, status.commitIndex()));
        } catch (RaftException e) {
            // Nobody answers for now: the join itself says so if it stays like that.
        }
    }

    private void show(MemberStatus joiner, long commitIndex) {
        Progress bar = progress;
        if (bar == null) {
            bar = Progress.of(environment, "join", commitIndex, " entries", 1);
            progress = bar;
        }
        bar.total(commitIndex);
        bar.stepTo(Math.max(0, joiner.matchIndex()));
    }

    private synchronized void end() {
        if (progress != null) {
            progress.close();
        }
        if (client != null) {
            client.close();
        }
    }
}
