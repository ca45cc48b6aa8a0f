package dev.pando.libraries.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.service.Command;
import dev.pando.service.Handlers;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs a service through a client, a snapshot and a restart, and prints a command's JSON and the results. */
public final class Notes {
    record Add(@JsonProperty("title") String text, Instant at, Optional<String> tag) implements Command<Result> {
        public boolean isTagged() { // must stay out of the JSON
            return tag.isPresent();
        }
    }

    record All() implements Query<List<Add>> {}

    sealed interface Result {}

    record Added(int count) implements Result {}

    static final class Duplicate extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final String text;

        Duplicate(String text) {
            this.text = text;
        }
    }

    private static final Service SERVICE = Service.named("notes")
            .command("add", Add.class)
            .query("all", All.class)
            .error("duplicate", Duplicate.class);

    private static final Handlers<Notes, Notes> HANDLERS =
            SERVICE.onHeap(Notes::new).onCommand(Add.class, Notes::add).onQuery(All.class, (notes, all) -> notes.added);

    private final List<Add> added = new ArrayList<>();

    private Result add(Add note) {
        if (added.contains(note)) {
            throw new Duplicate(note.text());
        }
        added.add(note);
        return new Added(added.size());
    }

    public static void main(String[] args) {
        Add note = new Add("milk", Instant.EPOCH, Optional.empty());
        String encoded = new String(HANDLERS.machine().type().commands().encode(note), UTF_8);
        System.out.println(encoded.substring(encoded.indexOf('{')));

        RaftOptions options = HANDLERS.register(Raft.options()).dataDir(Path.of(args[0], "data"));
        try (Member member = options.start(":0")) {
            SERVICE.of(member).withKey("first").submit(note);
            member.compactAsync().join();
        }
        try (Member member = options.resume(":0");
                PandoClient client = PandoClient.connect(member.self().address())) {
            ServiceClient notes = SERVICE.of(client);
            System.out.println(notes.withKey("first").submit(note));
            System.out.println(notes.read(new All()));
            notes.submit(note);
        } catch (Duplicate duplicate) {
            System.out.println("duplicate " + duplicate.text);
        }
    }
}
