package dev.pando.compatibility.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Json;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.harness.Transcripts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One build's CLI and library as clients of a member, which may run another build. A wrong result throws. */
public record Client(Sandbox sandbox, Build build, RunningMember member) {
    /** Fails unless both {@code status} and {@code members} list exactly these members. */
    void expectRoster(List<RunningMember> members) throws IOException, InterruptedException {
        List<String> expected = members.stream()
                .map(each -> each.id() + " " + each.address())
                .sorted()
                .toList();
        for (String command : List.of("status", "members")) {
            List<String> listed = new ArrayList<>();
            for (JsonNode each : Json.parse(pando(command, "--json")).required("members")) {
                listed.add(each.required("id").asText() + " "
                        + each.required("address").asText());
            }
            expect(command, expected, listed.stream().sorted().toList());
        }
    }

    void transferLeadership(RunningMember target) throws IOException, InterruptedException {
        JsonNode result = Json.parse(pando("transfer", "--json", target.id()));
        expect(
                "transfer",
                List.of(target.id()),
                List.of(result.required("leader").asText()));
    }

    Path backup() throws IOException, InterruptedException {
        Path backup = file("backup");
        pando("backup", backup.toString());
        return backup;
    }

    /** Runs a CLI command against the member, and returns its output. */
    String pando(String command, String... arguments) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of(command, "--via", member.address(), "--timeout", "1m"));
        all.addAll(List.of(arguments));
        return sandbox.cli(build).runSuccessfully(all.toArray(String[]::new));
    }

    /** Runs one of the gate's programs, and returns its output. */
    String program(Class<?> main, String... arguments) throws IOException, InterruptedException {
        return String.join(
                "\n", sandbox.program(build, main, List.of(arguments)).finishSuccessfully());
    }

    Path file(String name) {
        return sandbox.path(name + "-" + build.name());
    }

    void expect(String command, List<String> expected, List<String> printed) throws IOException {
        Optional<String> difference = Transcripts.difference(expected, printed);
        if (difference.isPresent()) {
            throw new IOException("`" + command + "` of build " + build.name() + ": " + difference.get());
        }
    }
}
