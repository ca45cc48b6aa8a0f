package dev.pando.lab.bench;

import dev.pando.PandoClient;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.OwnUsage;
import dev.pando.cli.support.PandoFacade;
import dev.pando.cli.support.ShutdownHook;
import dev.pando.cli.support.Usage;
import dev.pando.lab.process.Cluster;
import dev.pando.lab.process.MemberProcess;
import dev.pando.lab.process.PlacementStrategy;
import dev.pando.lab.process.ProgramCommand;
import dev.pando.lab.process.Supervision;
import dev.pando.lab.process.Workspace;
import dev.pando.transport.TlsOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A benchmark cluster with one process per member, on loopback, and clients in this process. If a signal ends this
 * process, the members are killed and their temporary {@link Workspace} is deleted. Not thread-safe.
 */
final class MemberProcesses implements LoadedCluster {
    private final Cluster cluster;
    private final int clientCount;
    private final List<PandoClient> clients = new ArrayList<>();
    private final ShutdownHook hook;

    private MemberProcesses(Cluster cluster, int clientCount, Workspace workspace) {
        this.cluster = cluster;
        this.clientCount = clientCount;
        this.hook = Supervision.endWithProcess(cluster::killNow, workspace);
    }

    /**
     * Starts one member and joins the others to it. Members run with this JVM's flags.
     *
     * @param options command-line options for all members
     * @param clients the number of clients that share the load
     * @param tls the clients' TLS options, or null for plaintext
     */
    static MemberProcesses grow(
            int count,
            Workspace workspace,
            List<String> options,
            int clients,
            PandoFacade library,
            @Nullable TlsOptions tls)
            throws IOException, InterruptedException {
        PlacementStrategy placements = PlacementStrategy.onLoopback(ProgramCommand.again());
        MemberProcesses grown = new MemberProcesses(
                new Cluster(workspace.folder(), placements, options, library, tls), clients, workspace);
        try {
            grown.cluster.grow(count);
            return grown;
        } catch (RuntimeException | IOException | InterruptedException e) {
            grown.close();
            if (grown.hook.isRunning()) {
                throw new CommandException("interrupted: the members were stopped");
            }
            throw e;
        }
    }

    @Override
    public List<ClusterHandle> handles(Target at) throws InterruptedException {
        MemberProcess leader = cluster.leader().member();
        MemberProcess contact = cluster.members().stream()
                .filter(member -> at == Target.follower && member != leader)
                .findFirst()
                .orElse(leader);
        for (int i = 0; i < clientCount; i++) {
            clients.add(cluster.connect(List.of(contact.address())));
        }
        return clients.stream().map(ClusterHandle::of).toList();
    }

    @Override
    public Usage usage() throws InterruptedException {
        Usage all = OwnUsage.now(List.of());
        for (MemberProcess member : cluster.members()) {
            all = all.and(member.usage());
        }
        return all;
    }

    @Override
    public Stream<Path> folders() {
        return cluster.members().stream().map(MemberProcess::data);
    }

    @Override
    public void close() {
        clients.forEach(PandoClient::close);
        cluster.close();
        hook.remove();
    }
}
