package dev.pando.cli.member;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.cli.options.MemberOptions;
import dev.pando.cli.options.MemberSelector;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.PandoFacade;
import dev.pando.core.membership.MemberId;
import dev.pando.http.HttpOptions;
import dev.pando.http.HttpServer;
import dev.pando.storage.FileDisk;
import dev.pando.storage.StorageException;
import dev.pando.storage.directory.DataDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs a member in the foreground: what {@code start}, {@code resume}, {@code join} and {@code replace} have in common. */
public abstract class MemberCommand implements Callable<Integer> {
    private final CliContext environment;

    @Mixin
    private MemberOptions options = new MemberOptions();

    MemberCommand(CliContext environment) {
        this.environment = environment;
    }

    final MemberOptions options() {
        return options;
    }

    final Path data() {
        return options.data();
    }

    final CliContext environment() {
        return environment;
    }

    abstract Member open(PandoFacade library, RaftOptions raftOptions, String listen);

    @Override
    public Integer call() {
        RaftOptions raftOptions = options.raftOptions();
        Optional<HttpOptions> http = options.http().options(options.served(), options.tls());
        Member member = open(environment.library(), raftOptions, options.listen());
        Optional<HttpServer> server = http.map(given -> options.http().serve(member, given));
        return new ForegroundMember(member, server, options, environment).run().code();
    }

    @Command(
            name = "start",
            description = "Starts the first member of a new cluster, in the foreground. On a data directory that has"
                    + " state it resumes that member, and never founds a second cluster.")
    public static final class Start extends MemberCommand {
        @Option(
                names = "--restore",
                paramLabel = "FILE",
                description = "Give the new cluster the log of a backup; the data directory must be empty.")
        private @Nullable Path backup;

        public Start(CliContext environment) {
            super(environment);
        }

        @Override
        Member open(PandoFacade library, RaftOptions raftOptions, String listen) {
            Path file = backup;
            if (file == null) {
                return library.start(raftOptions, listen);
            }
            return RestoreProgress.during(
                    environment(), file, data(), () -> library.restore(raftOptions, listen, file));
        }
    }

    @Command(
            name = "resume",
            description = "Resumes a member from its data directory, in the foreground. It never founds a cluster and"
                    + " never joins one, so that a disk that is not mounted can't: what a service unit should use.")
    public static final class Resume extends MemberCommand {
        public Resume(CliContext environment) {
            super(environment);
        }

        @Override
        Member open(PandoFacade library, RaftOptions raftOptions, String listen) {
            return library.resume(raftOptions, listen);
        }
    }

    /** Options of those who come into a cluster. */
    static final class JoinOptions {
        @Option(
                names = "--via",
                required = true,
                split = ",",
                paramLabel = "HOST:PORT",
                description = "Members of the cluster: one that works is enough, more are separated by commas.")
        private List<String> via = List.of();

        @Option(
                names = "--replica",
                description = "Join as a read replica: it receives the log and serves reads, and has no vote.")
        private boolean isReplica;

        private Member join(CliContext environment, RaftOptions raftOptions, String listen) {
            RaftOptions joining = isReplica ? raftOptions.readReplica() : raftOptions;
            return JoinProgress.during(environment, via, joining, listen, () -> environment
                    .library()
                    .join(joining, listen, via));
        }
    }

    @Command(
            name = "join",
            description = "Joins a cluster, in the foreground; says so when it is a voter that has caught up, or with"
                    + " --replica a read replica. On a data directory that has state it resumes that member; one that had"
                    + " not finished joining goes on.")
    public static final class Join extends MemberCommand {
        @Mixin
        private JoinOptions join = new JoinOptions();

        public Join(CliContext environment) {
            super(environment);
        }

        @Override
        Member open(PandoFacade library, RaftOptions raftOptions, String listen) {
            return join.join(environment(), raftOptions, listen);
        }
    }

    @Command(
            name = "replace",
            description = {
                "Joins a cluster in the place of a member that is lost for good with its disk, at its address or"
                        + " another: that one is removed as this one is added.",
                "As long as the other one answers nothing is done. On a data directory that has state it resumes that"
                        + " member; one that had not finished joining goes on."
            })
    public static final class Replace extends MemberCommand {
        /** For the cluster to say who is called that. */
        private static final Duration ASK_LIMIT = Duration.ofSeconds(10);

        @Mixin
        private JoinOptions join = new JoinOptions();

        @Parameters(
                paramLabel = MemberSelector.LABEL,
                description = "The member that is lost, " + MemberSelector.DESCRIPTION)
        private String name = "";

        public Replace(CliContext environment) {
            super(environment);
        }

        @Override
        Member open(PandoFacade library, RaftOptions raftOptions, String listen) {
            MemberId lost = lost(library);
            return join.join(environment(), lost == null ? raftOptions : raftOptions.replaces(lost), listen);
        }

        /** Null where joining has begun and nobody can say who it is, who may be gone already: the directory knows. */
        private @Nullable MemberId lost(PandoFacade library) {
            try (PandoClient client =
                    library.connect(join.via, ASK_LIMIT, options().tls())) {
                return MemberSelector.find(name, client.members()).id();
            } catch (CommandException | RaftException e) {
                if (hasBegun()) {
                    return null;
                }
                throw e;
            }
        }

        private boolean hasBegun() {
            try {
                return DataDirectory.holdsMember(new FileDisk(), data());
            } catch (StorageException e) {
                throw new CommandException(ExitCode.FAILED, String.valueOf(e.getMessage()), e);
            }
        }
    }
}
