package dev.pando.cli.support;

import java.util.List;
import java.util.ServiceLoader;
import picocli.CommandLine;

/**
 * A service interface by which another module, such as {@code pando-lab}, adds commands to {@code pando}. Running a
 * built-in command loads no provider.
 */
public interface CommandProvider {
    /** Returns the providers on the class path. */
    static Iterable<CommandProvider> load() {
        return ServiceLoader.load(CommandProvider.class, CommandProvider.class.getClassLoader());
    }

    /** Returns the commands' names, in the order of the CLI reference. */
    List<String> names();

    /** Creates one of the named commands, with its subcommands. */
    CommandLine create(String name, CliContext environment);

    /** Returns the section to append to {@code pando help}: a heading, then an indented line for each command. */
    String overview();
}
