package dev.pando.cli.member;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.cli.options.FixedPlacement;
import dev.pando.cli.options.MemberOptions;
import dev.pando.cli.options.MemberSelector;
import dev.pando.cli.options.Placement;
import dev.pando.cli.options.TlsFileOptions;
import dev.pando.cli.options.ViaConverter;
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

/**
 * Base class of the commands that run a member in the foreground: {@code run}, {@code start}, {@code resume},
 * {@code join} and {@code replace}.
 */
public abstract class MemberCommand implements Callable<Integer> {
    private final CliContext environment;

    @Mixin
    private MemberOptions options;

    MemberCommand(CliContext environment, Placement placement) {
        this.environment = environment;
        this.options = new MemberOptions(placement);
    }

    final MemberOptions options() {
        return options;
    }

    final CliContext environment() {
        return environment;
    }

    abstract Member open(PandoFacade library, RaftOptions raftOptions);

    /** Completes the line that is printed when the member has closed. */
    abstract String restartAdvice();

    @Override
    public Integer call() {
        RaftOptions raftOptions = options.raftOptions();
        Optional<HttpOptions> http = options.httpOptions();
        Member member = open(environment.library(), raftOptions);
        options.limitMemory(member);
        Optional<HttpServer> server = http.map(given -> options.http().serve(member, given));
        return new ForegroundMember(member, server, options, environment, restartAdvice())
                .run()
                .code();
    }

    /** Base class of the commands that are given the member's address and data directory. */
    public abstract static class AtFixedAddress extends MemberCommand {
        private final FixedPlacement placement;

        AtFixedAddress(CliContext environment) {
            this(environment, new FixedPlacement());
        }

        private AtFixedAddress(CliContext environment, FixedPlacement placement) {
            super(environment, placement);
            this.placement = placement;
        }

        final Path data() {
            return placement.data();
        }

        abstract Member open(PandoFacade library, RaftOptions raftOptions, String listen);

        @Override
        final Member open(PandoFacade library, RaftOptions raftOptions) {
            return open(library, raftOptions, placement.listen());
        }

        @Override
        final String restartAdvice() {
            return "restart it with `pando resume` and the same data directory and flags";
        }
    }

    @Command(
            name = "start",
            description = "Starts the first member of a new cluster, in the foreground. If the data directory already"
                    + " holds a member, resumes that member instead of creating a second cluster.")
    public static final class Start extends AtFixedAddress {
        @Mixin
        private RestoreOptions restore = new RestoreOptions();

        public Start(CliContext environment) {
            super(environment);
        }

        @Override
        Member open(PandoFacade library, RaftOptions raftOptions, String listen) {
            options().rejectOnWitness(true, "`pando start`", "cannot bootstrap a cluster; use `pando join`");
            Path file = restore.backup();
            long advanceBy = restore.advanceIndexBy();
            if (file == null) {
                return library.start(raftOptions, listen);
            }
            return RestoreProgress.during(
                    environment(), file, data(), () -> library.restore(raftOptions, listen, file, advanceBy));
        }
    }

    @Command(
            name = "resume",
            description = "Resumes a member from its data directory, in the foreground. Never creates or joins a"
                    + " cluster, so it fails safely if the disk is not mounted.")
    public static final class Resume extends AtFixedAddress {
        public Resume(CliContext environment) {
            super(environment);
        }

        @Override
        Member open(PandoFacade library, RaftOptions raftOptions, String listen) {
            return library.resume(raftOptions, listen);
        }
    }

    /** Options of the commands that join a cluster. */
    static final class JoinOptions {
        @Option(
                names = "--via",
                required = true,
                split = ",",
                paramLabel = ViaConverter.LABEL,
                converter = ViaConverter.class,
                description = "Comma-separated addresses of cluster members. One reachable member is enough."
                        + ViaConverter.HELP)
        private List<String> via = List.of();

        @Option(
                names = "--replica",
                description = "Join as a read replica, which receives the log and serves reads but does not vote.")
        private boolean isReplica;

        private Member join(MemberCommand command, RaftOptions raftOptions, String listen) {
            command.options().rejectOnWitness(isReplica, "--replica", "votes");
            CliContext environment = command.environment();
            RaftOptions joining = isReplica ? raftOptions.readReplica() : raftOptions;
            return JoinProgress.during(
                    environment,
                    via,
                    joining,
                    listen,
                    () -> environment.library().join(joining, listen, via));
        }
    }

    @Command(
            name = "join",
            description = "Joins a cluster, in the foreground. Prints a line once the member has caught up and is a"
                    + " voter (or, with --replica, a read replica). If the data directory already holds a member,"
                    + " resumes it and completes any unfinished join.")
    public static final class Join extends AtFixedAddress {
        @Mixin
        private JoinOptions join = new JoinOptions();

        public Join(CliContext environment) {
            super(environment);
        }

        @Override
        Member open(PandoFacade library, RaftOptions raftOptions, String listen) {
            return join.join(this, raftOptions, listen);
        }
    }

    @Command(
            name = "replace",
            description = {
                "Joins a cluster as the replacement for a member whose data is permanently lost, and"
                        + " removes that member. The new member may use the same address or another.",
                "Does nothing while the old member still responds. If the data directory already holds"
                        + " a member, resumes it and completes any unfinished join."
            })
    public static final class Replace extends AtFixedAddress {
        /** Timeout for resolving the lost member's name through the cluster. */
        private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(10);

        @Mixin
        private JoinOptions join = new JoinOptions();

        @Parameters(paramLabel = MemberSelector.LABEL, description = "The lost member: " + MemberSelector.DESCRIPTION)
        private String name = "";

        public Replace(CliContext environment) {
            super(environment);
        }

        @Override
        Member open(PandoFacade library, RaftOptions raftOptions, String listen) {
            MemberId lost = lost(library);
            return join.join(this, lost == null ? raftOptions : raftOptions.replaces(lost), listen);
        }

        /**
         * Resolves the id of the member to replace. Returns null if that fails but the join has already begun: the old
         * member may be removed by now, and the data directory records its id.
         */
        private @Nullable MemberId lost(PandoFacade library) {
            try (PandoClient client = library.connect(
                    join.via, LOOKUP_TIMEOUT, TlsFileOptions.asClient(options().tls()))) {
                return MemberSelector.find(name, client.members()).id();
            } catch (CommandException | RaftException e) {
                if (hasStartedJoining()) {
                    return null;
                }
                throw e;
            }
        }

        private boolean hasStartedJoining() {
            try {
                return DataDirectory.holdsMember(new FileDisk(), data());
            } catch (StorageException e) {
                throw new CommandException(ExitCode.FAILED, String.valueOf(e.getMessage()), e);
            }
        }
    }
}
