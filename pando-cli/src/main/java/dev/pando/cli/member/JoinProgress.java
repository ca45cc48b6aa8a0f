package dev.pando.cli.member;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.Status;
import dev.pando.Status.MemberStatus;
import dev.pando.cli.options.TlsFileOptions;
import dev.pando.cli.output.Progress;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.Poller;
import dev.pando.transport.TlsOptions;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shows a progress bar while a joining member catches up. That member cannot be queried until it has joined, so a
 * background thread polls the cluster for its match index.
 */
final class JoinProgress {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    private final CliContext environment;
    private final List<String> via;
    private final @Nullable TlsOptions tls;
    private final String port;
    private @Nullable PandoClient client;
    private @Nullable Progress progress;

    private JoinProgress(CliContext environment, List<String> via, RaftOptions options, String listen) {
        this.environment = environment;
        this.via = via;
        this.tls = TlsFileOptions.asClient(options.tls());
        String advertised = options.advertise();
        String address = advertised == null ? listen : advertised;
        this.port = address.substring(address.lastIndexOf(':'));
    }

    /**
     * Runs the join, and shows its progress if standard error is a terminal.
     *
     * @param via addresses of cluster members
     * @param options the joining member's options
     */
    static Member during(
            CliContext environment, List<String> via, RaftOptions options, String listen, Supplier<Member> join) {
        if (!environment.terminal()) {
            return join.get();
        }
        JoinProgress progress = new JoinProgress(environment, via, options, listen);
        Poller polling = Poller.every(progress::poll);
        try {
            return join.get();
        } finally {
            polling.close();
            progress.end();
        }
    }

    /** Runs on the polling thread. */
    private synchronized void poll() {
        try {
            if (client == null) {
                client = environment.library().connect(via, CONNECT_TIMEOUT, tls);
            }
            Status status = client.status();
            status.members().stream()
                    .filter(member ->
                            member.role().equals("learner") || member.role().equals("replica"))
                    .filter(member -> member.address().endsWith(port))
                    .findFirst()
                    .ifPresent(joiner -> show(joiner, status.commitIndex()));
        } catch (RaftException e) {
            // No member responded. If that persists, the join itself reports it.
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
