package dev.pando.compatibility.harness;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A host in a process of its own, with an HTTP server. The host closes when its standard input does. */
public record RunningHost(Child process, Path data, String address, Http http) {
    /** Starts a host, and waits until it has resumed its groups. */
    public static RunningHost launch(Sandbox sandbox, Build build, Path data, String listen, List<String> options)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("host"));
        command.addAll(options);
        Child process = RunningMember.spawn(sandbox, build, data, listen, command);
        JsonNode announcement = Json.parse(process.line());
        Http http = new Http(URI.create(announcement.required("http").asText()));
        return new RunningHost(process, data, announcement.required("address").asText(), http);
    }

    public JsonNode status(String group) throws IOException, InterruptedException {
        return http.getJson("/groups/" + group + "/status");
    }
}
