package dev.pando.cli.service;

import dev.pando.Consistency;
import dev.pando.MachinesStatus;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.PandoClient;
import dev.pando.cli.options.ClientOptions;
import dev.pando.cli.options.ConsistencyConverter;
import dev.pando.cli.options.DataCommand;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.TerminalText;
import dev.pando.core.encoding.Utf8Text;
import dev.pando.internal.format.MachineState;
import dev.pando.service.tools.RemoteService;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The base of the commands that address a service. It connects on first use, and finds the service by its name. */
public abstract class ServiceCommand extends DataCommand {
    /** The largest entry of any cluster. The member rejects a request that exceeds its own limit. */
    protected static final int MAX_INPUT_BYTES = 64 << 20;

    @Mixin
    protected ClientOptions options = new ClientOptions();

    @Option(
            names = "--consistency",
            paramLabel = "HOW",
            converter = ConsistencyConverter.class,
            description = "For a read: linearizable, lease or local. Default: linearizable.")
    protected Consistency consistency = Consistency.LINEARIZABLE;

    private @Nullable PandoClient client;

    protected ServiceCommand(CliContext environment) {
        super(environment);
    }

    protected final PandoClient client() {
        if (client == null) {
            client = options.connect(environment.library());
        }
        return client;
    }

    /** Returns the names of the cluster's services; empty if the member cannot name them, as a witness cannot. */
    final Optional<List<String>> serviceNames() {
        return client().status()
                .machines()
                .map(MachinesStatus::details)
                .map(machines -> machines.stream()
                        .filter(machine -> RemoteService.isService(machine.kind()))
                        .filter(machine -> !MachineState.RETIRED.matches(machine.state()))
                        .map(MachineStatus::name)
                        .toList());
    }

    protected final RemoteService open(String name) {
        List<String> known = serviceNames().orElse(List.of(name));
        if (!known.contains(name)) {
            String others = known.isEmpty() ? "it runs none that you may see" : "it runs " + String.join(", ", known);
            throw new CommandException(
                    ExitCode.USAGE, TerminalText.escape("the cluster has no service '" + name + "'; " + others));
        }
        return new RemoteService(client(), name);
    }

    /** Returns an argument or, if that is a hyphen, the text on standard input. */
    final String textOf(String argument) throws IOException {
        if (!argument.equals("-")) {
            return argument;
        }
        byte[] bytes = readValue(MAX_INPUT_BYTES);
        try {
            return Utf8Text.decode(bytes, "standard input");
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
    }

    @Override
    protected final void release() {
        if (client != null) {
            client.close();
            client = null;
        }
    }
}
