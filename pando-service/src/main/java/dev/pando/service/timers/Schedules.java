package dev.pando.service.timers;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.CommandContext;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.service.Command;
import dev.pando.service.agenda.StoredAgenda;
import dev.pando.service.calls.ServiceDefinition;
import dev.pando.service.declarations.RequestType;
import dev.pando.service.handlers.Deadlines;
import dev.pando.service.handlers.HandlerSet;
import dev.pando.service.handlers.Job;
import dev.pando.service.store.EffectStore;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs a service's scheduled commands and repeating jobs when they are due. Used on the state machine thread. */
public final class Schedules<W, V> implements Deadlines<W, V> {
    /** The prefix of a job's id in a position. No scheduled command's id has a control character. */
    private static final String JOB = "\2";

    /** A job's last run may lie up to this far ahead only because the members' clocks differ. */
    private static final long MAX_SKEW_MS = 3_600_000;

    private static final Comparator<StoredAgenda.Due> BY_POSITION = Comparator.comparing(StoredAgenda.Due::position);

    private final HandlerSet<W, V> handlers;
    private final ServiceDefinition service;
    private final EffectStore<W, V> store;

    /** False once this term's first search has found nothing, until a handler schedules a command. */
    private boolean mayHaveAny = true;

    private boolean isUsedInTerm;
    private boolean hasChanged;

    /** The leader's time at the start of the batch. */
    private long dateMs;

    /** The last command or job that has begun to run in this term; null if none has. */
    private @Nullable Running running;

    /** The ids of the commands that a scheduled one has scheduled for its own time or earlier, and that have not run. */
    private final Set<String> backdated = new HashSet<>();

    /** The highest position that has run since the last search from the start; empty if none has. */
    private String passedPosition = "";

    /**
     * The commands that were scheduled before the {@link #passedPosition}, and have not run. After a failure the leader
     * searches on from the failed command, which would pass over them.
     */
    private final NavigableSet<StoredAgenda.Due> passedOver = new TreeSet<>(BY_POSITION);

    /** For each job whose last run lies in the future, when this leader first saw that. */
    private final Map<String, Long> wrongClockSeenMs = new HashMap<>();

    private record Running(CommandContext context, long timeMs, boolean wasBackdated) {}

    public Schedules(HandlerSet<W, V> handlers, EffectStore<W, V> store) {
        this.handlers = handlers;
        this.service = handlers.service();
        this.store = store;
    }

    public void onNewTerm() {
        mayHaveAny = true;
        isUsedInTerm = false;
        running = null;
        backdated.clear();
        wrongClockSeenMs.clear();
    }

    public void beginBatch(long leaderDateMs) {
        dateMs = leaderDateMs;
    }

    /**
     * Returns the time by which a new command is ordered. Commands that keep scheduling each other in the past would
     * always be first, so the second one of such a chain waits behind those that are due already.
     */
    public long dueMsOf(CommandContext scheduler, String id, long timeMs) {
        backdated.remove(id);
        if (running == null || !running.context.equals(scheduler) || timeMs > running.timeMs) {
            return timeMs;
        }
        if (running.wasBackdated) {
            return Math.max(timeMs, dateMs);
        }
        backdated.add(id);
        return timeMs;
    }

    public void onScheduled(StoredAgenda.Due due) {
        if (due.position().compareTo(passedPosition) <= 0) {
            passedOver.add(due);
        }
        onChanged();
    }

    public void onChanged() {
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
        if (after == null) {
            passedPosition = "";
            passedOver.clear();
        }
        Optional<StoredAgenda.Due> first = firstPassedOver(agenda).or(() -> firstAfter(after, agenda));
        if (first.isEmpty() && after == null && !isUsedInTerm) {
            mayHaveAny = false;
        }
        if (first.isEmpty() || first.get().timeMs() > dateMs) {
            backdated.clear(); // the remaining ones were cancelled, or have failed
        }
        return first.map(due -> new Due(due.timeMs(), due.position().getBytes(UTF_8)))
                .orElse(Due.NEVER);
    }

    private Optional<StoredAgenda.Due> firstPassedOver(StoredAgenda agenda) {
        while (!passedOver.isEmpty() && !agenda.isScheduled(passedOver.first())) {
            passedOver.removeFirst();
        }
        return passedOver.stream().findFirst();
    }

    private Optional<StoredAgenda.Due> firstAfter(@Nullable String position, StoredAgenda agenda) {
        Stream<StoredAgenda.Due> jobs = handlers.jobs().stream()
                .map(job -> dueOf(job, agenda))
                .filter(due -> position == null || due.position().compareTo(position) > 0);
        return Stream.concat(Stream.ofNullable(agenda.dueAfter(position)), jobs).min(BY_POSITION);
    }

    /** A new job is due at once, but only to note the time from which it counts. */
    private StoredAgenda.Due dueOf(Job job, StoredAgenda agenda) {
        OptionalLong lastMs = agenda.lastRunMs(job.id());
        long dueMs = lastMs.isEmpty() ? 0 : job.times().nextRun(startOfWait(job, lastMs.getAsLong()), dateMs);
        return StoredAgenda.Due.of(dueMs, JOB + job.id());
    }

    /**
     * Returns the time from which a job waits. If its last run lies far ahead, either that run's clock was wrong or this
     * one is. The job then continues by this clock. Nothing is stored, so a brief error causes no additional run.
     */
    private long startOfWait(Job job, long lastRunMs) {
        if (lastRunMs - dateMs <= Math.min(job.times().intervalMs(), MAX_SKEW_MS)) {
            wrongClockSeenMs.remove(job.id());
            return lastRunMs;
        }
        long seenMs = wrongClockSeenMs.merge(job.id(), dateMs, Math::min);
        return job.times().markOf(seenMs);
    }

    @Override
    public void handle(W state, Due due, long nowMs, CommandContext context) throws Exception {
        StoredAgenda agenda = new StoredAgenda(store.agendaOf(state));
        StoredAgenda.Due next = StoredAgenda.Due.at(new String(Objects.requireNonNull(due.row()), UTF_8));
        String id = next.id();
        boolean wasBackdated = backdated.remove(id);
        running = new Running(context, next.timeMs(), wasBackdated);
        passedOver.remove(next);
        if (next.position().compareTo(passedPosition) > 0) {
            passedPosition = next.position();
        }
        try {
            if (id.startsWith(JOB)) {
                runJob(id.substring(JOB.length()), state, agenda, nowMs, context);
            } else {
                StoredAgenda.Timer stored = Objects.requireNonNull(agenda.remove(id));
                onChanged();
                RequestType type = service.declarations().request(stored.command(), Command.class);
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
                .filter(declared -> declared.id().equals(id))
                .findAny()
                .orElseThrow();
        boolean isNew = agenda.lastRunMs(id).isEmpty();
        agenda.setLastRunMs(id, job.times().markOf(nowMs));
        if (!isNew) {
            run(job.command(), state, context);
        }
    }

    private void run(Command<?> command, W state, CommandContext context) throws Exception {
        RequestType type = service.declarations().request(command.getClass());
        if (type.requiredVersion(command) > context.version()) {
            throw new IllegalStateException(
                    "The " + type + " needs version " + type.requiredVersion(command) + ", which is not active yet.");
        }
        Object _ = handlers.ofCommand(type).handle(state, command, context);
    }
}
