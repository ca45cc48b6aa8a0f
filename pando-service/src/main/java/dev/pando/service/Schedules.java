package dev.pando.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.CommandContext;
import dev.pando.core.membership.ProtocolLevel;
import dev.pando.service.agenda.AgendaScope;
import dev.pando.service.agenda.StoredAgenda;
import dev.pando.service.store.EffectStore;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A service's scheduled commands and repeating jobs, as deadlines. Used on the state machine thread. */
final class Schedules<W, V> implements Deadlines<W, V> {
    /** Tells a job's position from that of a scheduled command, whose id has no control character. */
    private static final String JOB = "\2";

    private final Handlers<W, V> handlers;
    private final Service service;
    private final EffectStore<W, V> store;

    /** False once this term's first search has found nothing, until a handler schedules a command. */
    private boolean mayHaveAny = true;

    private boolean isUsedInTerm;
    private boolean hasChanged;

    /** A command that runs at each multiple of an interval. */
    record Job(String id, long intervalMs, Command<?> command) {}

    Schedules(Handlers<W, V> handlers, EffectStore<W, V> store) {
        this.handlers = handlers;
        this.service = handlers.service();
        this.store = store;
    }

    void onNewTerm() {
        mayHaveAny = true;
        isUsedInTerm = false;
    }

    void onChanged() {
        mayHaveAny = true;
        isUsedInTerm = true;
        hasChanged = true;
    }

    @Override
    public boolean isIdle() {
        return !mayHaveAny;
    }

    @Override
    public boolean takeChange() {
        boolean result = hasChanged;
        hasChanged = false;
        return result;
    }

    @Override
    public String noun() {
        return "A scheduled command";
    }

    @Override
    public boolean areDates() {
        return true;
    }

    @Override
    public Due next(V state, byte @Nullable [] afterRow) {
        StoredAgenda agenda = new StoredAgenda(store.agendaOf(state));
        String after = afterRow == null ? null : new String(afterRow, UTF_8);
        Optional<StoredAgenda.Due> first = Stream.concat(
                        Stream.ofNullable(agenda.dueAfter(after)),
                        handlers.jobs().stream()
                                .map(job -> dueOf(job, agenda))
                                .filter(due -> after == null || due.position().compareTo(after) > 0))
                .min(Comparator.comparing(StoredAgenda.Due::position));
        if (first.isEmpty() && after == null && !isUsedInTerm) {
            mayHaveAny = false;
        }
        return first.map(due -> new Due(due.timeMs(), due.position().getBytes(UTF_8)))
                .orElse(Due.NEVER);
    }

    /** A new job is due at once, but only to note the time from which it counts. */
    private static StoredAgenda.Due dueOf(Job job, StoredAgenda agenda) {
        OptionalLong lastMs = agenda.lastRunMs(job.id);
        long dueMs = lastMs.isEmpty() ? 0 : (lastMs.getAsLong() / job.intervalMs + 1) * job.intervalMs;
        return StoredAgenda.Due.of(dueMs, JOB + job.id);
    }

    @Override
    public void handle(W state, Due due, long nowMs, CommandContext context) throws Exception {
        StoredAgenda agenda = new StoredAgenda(store.agendaOf(state));
        String id = StoredAgenda.Due.at(new String(Objects.requireNonNull(due.row()), UTF_8))
                .id();
        try {
            if (id.startsWith(JOB)) {
                runJob(id.substring(JOB.length()), state, agenda, nowMs, context);
            } else {
                AgendaScope.Encoded stored = Objects.requireNonNull(agenda.take(id));
                RequestType type = service.declarations().request(stored.name(), Command.class);
                run(
                        (Command<?>) Objects.requireNonNull(
                                type.body().decode(stored.json().getBytes(UTF_8), ProtocolLevel.HIGHEST)),
                        state,
                        context);
            }
        } catch (Exception e) {
            throw new IllegalStateException("The command with the id '" + id.replace(JOB, "") + "' threw " + e, e);
        }
    }

    private void runJob(String id, W state, StoredAgenda agenda, long nowMs, CommandContext context) throws Exception {
        Job job = handlers.jobs().stream()
                .filter(declared -> declared.id.equals(id))
                .findAny()
                .orElseThrow();
        boolean isNew = agenda.lastRunMs(id).isEmpty();
        agenda.setLastRunMs(id, nowMs);
        if (!isNew) {
            run(job.command, state, context);
        }
    }

    private void run(Command<?> command, W state, CommandContext context) throws Exception {
        RequestType type = service.declarations().request(command.getClass());
        if (type.requiredVersion(command) > context.version()) {
            throw new IllegalStateException(
                    "The " + type + " needs version " + type.requiredVersion(command) + ", which is not active yet.");
        }
        Object unused = handlers.ofCommand(type).handle(state, command, context);
    }
}
