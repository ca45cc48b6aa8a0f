package dev.pando.service;

import dev.pando.CommandContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** A transactional service whose commands run whatever code a test gives them. */
final class Counters {
    static final Service SERVICE = Service.named("counters")
            .command("run", Run.class)
            .query("all", All.class)
            .error("declined", Declined.class);

    private final List<Code> scripts = new CopyOnWriteArrayList<>();

    interface Code {
        Object run(Map<String, Long> counters, CommandContext context) throws Exception;
    }

    record Run(int script) implements Command<String> {}

    record All() implements Query<Map<String, Long>> {
        @Override
        public Optional<String> waitKey() {
            return Optional.of("all");
        }
    }

    static final class Declined extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Declined(String message) {
            super(message);
        }
    }

    Run command(Code code) {
        scripts.add(code);
        return new Run(scripts.size() - 1);
    }

    Run increment(String name) {
        return command((counters, context) -> counters.merge(name, 1L, Long::sum));
    }

    /** Returns a command that changes the state before it throws. */
    Run throwing(Throwable thrown) {
        return command((counters, context) -> {
            counters.put("undone", 1L);
            if (thrown instanceof Exception exception) {
                throw exception;
            }
            throw (Error) thrown;
        });
    }

    Handlers<Map<String, Long>, Map<String, Long>> handlers() {
        return handlers(SERVICE, new MapStore.Declared(List.of()));
    }

    Handlers<Map<String, Long>, Map<String, Long>> handlers(Service service, MapStore.Declared store) {
        return service.transactional(store)
                .onCommand(
                        Run.class,
                        (counters, run, context) ->
                                String.valueOf(scripts.get(run.script()).run(counters, context)))
                .onQuery(All.class, (counters, all) -> counters);
    }
}
