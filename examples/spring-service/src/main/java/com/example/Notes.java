package com.example;

import dev.pando.service.Command;
import dev.pando.service.Handlers;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import java.util.Optional;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** A service that keeps notes in a table. */
@Configuration
class Notes {
    record Save(String name, String text) implements Command<Void> {}

    record Find(String name) implements Query<Optional<Note>> {}

    record Note(String text) {}

    private static final Table<String, Note> NOTES = Table.of("notes", String.class, Note.class);

    /** The starter registers these handlers with the member, and serves them at {@code /services/notes}. */
    @Bean
    static Handlers<?, ?> noteHandlers() {
        return Service.named("notes")
                .command("save", Save.class)
                .query("find", Find.class)
                .transactional(Tables.onHeap(NOTES))
                .onVoidCommand(Save.class, (tx, save) -> tx.put(NOTES, save.name(), new Note(save.text())))
                .onQuery(Find.class, (tx, find) -> tx.get(NOTES, find.name()));
    }
}
