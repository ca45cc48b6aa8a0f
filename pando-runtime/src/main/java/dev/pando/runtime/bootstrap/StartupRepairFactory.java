package dev.pando.runtime.bootstrap;

import dev.pando.InvalidDataException;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.Server;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.repair.StartupRepair;
import dev.pando.runtime.repair.StartupRepairAcceptor;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.store.LogRepair;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Sets up the repair of a log that is too corrupt to start with. Runs on the thread that starts the member. */
final class StartupRepairFactory {
    private StartupRepairFactory() {}

    /** Examines the log, finds the members to repair it from, and binds the member's address. */
    static StartupRepair create(
            Environment environment,
            NodeConfig config,
            MemberLogger log,
            EventLoop loop,
            DataDirectory directory,
            String listen,
            List<String> via)
            throws IOException {
        Identity identity = directory.identity().orElseThrow();
        log.setMember(identity.member());
        LogRepair repair = directory.examineGroup(NodeConfig.GROUP);
        Set<String> addresses = new LinkedHashSet<>(via);
        addresses.addAll(identity.admission().via());
        for (Server server : repair.acquaintances()) {
            if (!server.id().equals(identity.member())) {
                addresses.add(server.address());
            }
        }
        if (addresses.isEmpty() && repair.next() != null) {
            throw new InvalidDataException("The log in " + directory.path()
                    + " is corrupt, and this member knows of no other member to repair it from. If there"
                    + " are other members, join through one of them with this data directory; the member"
                    + " keeps its identity.");
        }
        long incarnation = environment.random();
        StartupRepairAcceptor acceptor = new StartupRepairAcceptor(loop, identity, incarnation, config.highestLevel());
        Transport.Listening listening =
                environment.transport().listen(ListenAddresses.toBind(listen, config.options()), acceptor);
        Hello hello = new Hello(
                ProtocolLevel.BASELINE,
                config.highestLevel(),
                identity.cluster(),
                null,
                null,
                config.maxEntryBytes(),
                config.electionTimeoutMs(),
                incarnation,
                "",
                Descent.NONE);
        return new StartupRepair(
                environment,
                loop,
                log,
                directory,
                identity,
                repair,
                List.copyOf(addresses),
                hello,
                config.options().electionTimeoutMs() * 1_000_000L,
                acceptor,
                listening);
    }
}
