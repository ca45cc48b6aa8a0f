package dev.pando.cli.support;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Recovery;
import dev.pando.transport.TlsOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The parts of the Pando API that commands call. Tests substitute a fake cluster. */
public interface PandoFacade {

    /** The real implementation. */
    PandoFacade PANDO = new PandoFacade() {
        @Override
        public Member start(RaftOptions options, String listen) {
            return options.start(listen);
        }

        @Override
        public Member restore(RaftOptions options, String listen, Path backup, long advanceIndexBy) {
            return options.restore(listen, backup, advanceIndexBy);
        }

        @Override
        public Member resume(RaftOptions options, String listen) {
            return options.resume(listen);
        }

        @Override
        public Member join(RaftOptions options, String listen, List<String> via) {
            return options.join(listen, via);
        }

        @Override
        public Member run(RaftOptions options, @Nullable String listen, @Nullable Path backup, long advanceIndexBy) {
            if (backup != null) {
                return listen == null
                        ? options.runOrRestore(backup, advanceIndexBy)
                        : options.runOrRestore(listen, backup, advanceIndexBy);
            }
            return listen == null ? options.run() : options.run(listen);
        }

        @Override
        public PandoClient connect(List<String> via, Duration timeout, @Nullable TlsOptions tls) {
            return tls == null ? PandoClient.connect(via, timeout) : PandoClient.connect(via, timeout, tls);
        }

        @Override
        public Recovery recovery(Path data) {
            return Raft.options().dataDir(data).recovery();
        }
    };

    Member start(RaftOptions options, String listen);

    Member restore(RaftOptions options, String listen, Path backup, long advanceIndexBy);

    Member resume(RaftOptions options, String listen);

    Member join(RaftOptions options, String listen, List<String> via);

    /**
     * @param listen null for the peer's port
     * @param backup null to bootstrap an empty cluster
     */
    Member run(RaftOptions options, @Nullable String listen, @Nullable Path backup, long advanceIndexBy);

    /** @param tls null to connect without TLS */
    PandoClient connect(List<String> via, Duration timeout, @Nullable TlsOptions tls);

    /** Connects without TLS. */
    default PandoClient connect(List<String> via, Duration timeout) {
        return connect(via, timeout, null);
    }

    /** Opens a member's data directory in order to recover a new cluster from it. */
    Recovery recovery(Path data);
}
