package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.service.Command;
import dev.pando.service.Handlers;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * A service with numbered rounds of commands. Each command has a request key, and would change the state if it were
 * applied again. Repeating a round therefore shows whether the service still has its keys and their results.
 *
 * @param commands returns the commands of a round, which are the same in every process
 */
record SampleService(Handlers<?, ?> handlers, IntFunction<List<Command<?>>> commands) {
    /** Returns the whole state, one item a line. */
    record Dump() implements Query<List<String>> {}

    /** The declared error. Its field depends on the state, so a second application would not reproduce it. */
    static final class Declined extends RuntimeException {
        private static final long serialVersionUID = 1;

        public final long items;

        Declined(long items) {
            super("The command is declined.");
            this.items = items;
        }
    }

    /** Adds the declarations that all samples have. */
    static Service declare(Service service) {
        return service.query("dump", Dump.class).error("declined", Declined.class);
    }

    /** Returns a line with the outcome of each command. */
    List<String> submit(Member member, int round) {
        List<String> outcomes = new ArrayList<>();
        for (Command<?> command : commands.apply(round)) {
            String key = handlers.service().name() + "-" + round + "-" + outcomes.size();
            outcomes.add(key + ": " + outcome(client(member).withKey(key), command));
        }
        return outcomes;
    }

    List<String> dump(Member member) {
        return client(member).read(new Dump());
    }

    ServiceClient client(Member member) {
        return handlers.service().of(member);
    }

    private static String outcome(ServiceClient client, Command<?> command) {
        try {
            return "returned " + client.submit(command, StoredData.TIMEOUT);
        } catch (Declined e) {
            return "declined at " + e.items + " items";
        }
    }
}
