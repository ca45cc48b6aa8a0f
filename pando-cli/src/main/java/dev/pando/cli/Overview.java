package dev.pando.cli;

import dev.pando.cli.support.CommandProvider;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;

/** The top-level help: one line for each command, in groups. */
final class Overview {
    private static final String SECTION = "overview";
    private static final String INDENT = "  ";

    /** The text as it is printed. A command's line is indented, starts with its name and has at most 80 columns. */
    private static final String TEXT = """
        Usage: pando COMMAND [OPTIONS]    Runs and operates a Raft replicated log.
          help         Show a command's options and exit codes: pando help COMMAND
          version      Show the version (also --version)
          completion   Print a completion script for bash and zsh
        Run a member:
          run          Start, join or resume, with the same command line on every member
          start        Start the first member of a new cluster
          join         Join a cluster as a voter or a read replica
          resume       Restart a member from its data directory
          replace      Join in place of a member whose data is lost
          host         Run a host of many groups
        Read and write:
          append       Append each line of a file to the log
          tail         Print or follow the log's entries
          get          Print the value of a map key
          put          Set a map key
          delete       Remove a map key
          list         List the keys of a map
          watch        Print changes to a map as they happen
          shell        Open an interactive shell
        Use a service:
          call         Run a command or a query, or list them
          rows         Print the rows of a table
          sql          Run SQL, in a shell or from a script
          agenda       List, retry or drop scheduled commands and undelivered messages
        Coordinate:
          lock         Run a command while holding a lock
          locks        List the held locks and elections, and their waiters
          unlock       Release a lock by its token
          elect        Print the leader of an election, or be a candidate
          queue        Offer, take and inspect the items of a work queue
          counter      Read or change a counter
        Manage a cluster:
          status       Show the cluster's health and recent events
          members      List the members and their roles
          leave        Make a running member leave
          remove       Remove a permanently lost member
          reconfigure  Apply several membership changes atomically
          transfer     Transfer leadership
          compact      Compact the log to free disk space
          quota        Show or change the size limit of a map, lock table or queue
          backup       Back up the cluster to a file
          archive      Find a past point in the archive, and export it
          export-sqlite  Write the JDBC driver's database to a SQLite file
          skip         Skip the command that halted a state machine
          postpone-deadline  Postpone the deadline that halted a state machine
          retire       Retire a state machine permanently
          replace-state  Replace the state of a member that has diverged
          dismiss-alarm  Dismiss the alarm about a disputed result or a recovery
          groups       List, create, delete, rebalance and drain the groups of hosts
          certs        Create a certificate authority and TLS certificates
          access       Test an access file, or create a token for it
        Work on a stopped member's data:
          verify       Check a data directory, a backup or an archive
          dump         Print the entries in the log
          export       Write the data to a backup file
          repair       Run crash recovery
          recover      Create a new cluster after a quorum is permanently lost
          give-up-old  Stop the old cluster that a recovery has replaced
        """;

    private Overview() {}

    /** Replaces the root command's help, but not that of its subcommands. */
    static void install(CommandLine root) {
        Set<String> commands = root.getSubcommands().keySet();
        root.getCommandSpec()
                .usageMessage()
                .sectionKeys(List.of(SECTION))
                .sectionMap(Map.of(SECTION, help -> render(commands)));
    }

    private static String render(Set<String> commands) {
        StringBuilder all = new StringBuilder(TEXT);
        CommandProvider.load().forEach(provider -> all.append(provider.overview()));
        StringBuilder text = new StringBuilder();
        all.toString()
                .lines()
                .filter(line -> !line.startsWith(INDENT)
                        || commands.contains(line.strip().split(" ", 2)[0]))
                .forEach(line -> text.append(line).append(System.lineSeparator()));
        return text.toString();
    }
}
