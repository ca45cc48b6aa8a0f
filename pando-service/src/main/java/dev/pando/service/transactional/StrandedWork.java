package dev.pando.service.transactional;

import dev.pando.service.agenda.AgendaRows;
import dev.pando.service.agenda.StoredAgenda;
import dev.pando.service.agenda.StoredOutboxes;
import dev.pando.service.declarations.RequestType;
import dev.pando.service.handlers.HandlerSet;
import dev.pando.service.tools.JsonService;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds <i>stranded</i> work: stored messages and scheduled commands that this release has no code for. Runs on the
 * state machine thread.
 */
final class StrandedWork {
    private final HandlerSet<?, ?> handlers;

    /** The id of the command that the last search has found, so that the next one need not read all commands again. */
    private @Nullable String foundId;

    StrandedWork(HandlerSet<?, ?> handlers) {
        this.handlers = handlers;
    }

    /** Describes some stranded work and the remedy; null if there is none. */
    @Nullable String find(AgendaRows rows) {
        String messages = findMessages(rows);
        return messages != null ? messages : findCommand(new StoredAgenda(rows));
    }

    @Nullable String findMessages(AgendaRows rows) {
        for (Map.Entry<String, Long> backlog :
                new StoredOutboxes(rows).backlogs().entrySet()) {
            String name = backlog.getKey();
            if (handlers.outboxes().stream().noneMatch(route -> route.name().equals(name))) {
                return "This release has no onOutbox() for the outbox '" + name + "', which holds " + backlog.getValue()
                        + " undelivered message(s). " + remedy("--outbox " + name);
            }
        }
        return null;
    }

    private @Nullable String findCommand(StoredAgenda agenda) {
        StoredAgenda.Timer timer = foundId == null ? null : agenda.firstFrom(foundId, this::isUndeclared);
        if (timer == null) {
            timer = agenda.firstFrom("", this::isUndeclared);
        }
        if (timer == null) {
            return null;
        }
        foundId = timer.id();
        return "This release does not declare the command '" + timer.command() + "', which is scheduled for "
                + timer.time() + ". " + remedy("--command " + timer.command());
    }

    private boolean isUndeclared(String command) {
        boolean isDeclared = handlers.service().declarations().named(command) instanceof RequestType type
                && type.kind() == JsonService.Kind.COMMAND;
        return !isDeclared;
    }

    private String remedy(String option) {
        return "Keep its code until nothing waits for it, or discard that work with `pando agenda "
                + handlers.service().name() + " drop " + option + "`.";
    }
}
